package idempotency

import (
	"crypto/sha256"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// BenchmarkMiddleware alternates between a wrapped handler and one with the least SQL that
// does the same: insert the record, write, store the response, commit. It uses neither HTTP
// connections nor fsync, which would add the same time to both.
func BenchmarkMiddleware(b *testing.B) {
	server := pgtest.New(b)
	b.Run("sql", func(b *testing.B) { benchmark(b, server, openSQL) })
	b.Run("pgx", func(b *testing.B) { benchmark(b, server, openPGX) })
}

func benchmark[Tx any](b *testing.B, server *pgtest.Server, open opener[Tx]) {
	db := open(b, createTables(b, server, open), 1)
	s := &service[Tx]{Middleware: New(db, Options{Tenant: func(*http.Request) string { return "acme" }}), mux: http.NewServeMux()}
	s.local(nil)
	s.mux.HandleFunc("POST /by-hand", func(w http.ResponseWriter, r *http.Request) {
		ctx, key, id := r.Context(), r.Header.Get(keyHeader), 0
		body, _ := io.ReadAll(r.Body)
		sum := sha256.Sum256(body)
		err := s.db.Transact(ctx, func(_ Tx, q driver.Querier) error {
			_, err := q.Exec(ctx, `INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, key_has_time, expires_at)
				VALUES ($1, $2, $3, $4, true, now() + interval '72 hours') ON CONFLICT DO NOTHING`, "acme", r.Pattern, key, sum[:])
			if err == nil {
				err = driver.QueryRow(ctx, q, []any{&id}, "INSERT INTO effects (name) VALUES ($1) RETURNING id", "order")
			}
			if err == nil {
				_, err = q.Exec(ctx, `UPDATE idempotency_keys SET status = 'completed', response_code = $4, response_body = $5`+byScope,
					"acme", r.Pattern, key, 201, []byte("1234"))
			}
			return err
		})
		respond(w, id, err)
	})

	var spent [2]time.Duration
	for b.Loop() {
		for side, target := range []string{"/wrapped", "/by-hand"} {
			r, w := request(target, NewKey(), `{"sku": "A1", "quantity": 2, "amount_minor": 1999, "currency": "EUR"}`), httptest.NewRecorder()
			start := time.Now()
			s.mux.ServeHTTP(w, r)
			spent[side] += time.Since(start)
			if w.Code != http.StatusCreated {
				b.Fatalf("%s: %d %s", target, w.Code, w.Body)
			}
		}
	}
	b.ReportMetric(float64(spent[0])/float64(spent[1]), "x-by-hand")
}
