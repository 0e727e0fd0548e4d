package probe

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/rfc/probe"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

// testLibraryMisuses covers defects of a caller that the library cannot prevent.
// Effects are counted by SQL, and nothing restarts the service.
func testLibraryMisuses(t *testing.T) {
	postgres := pgtest.Shared(t)
	pool, err := pgxpool.New(t.Context(), postgres.Database(t)+"&pool_max_conns=16")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	if err := pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool), pavedroad.Idempotency); err != nil {
		t.Fatal(err)
	}
	if _, err := pool.Exec(t.Context(), "CREATE TABLE effects (reference text)"); err != nil {
		t.Fatal(err)
	}
	counter := probe.Counter{
		Query: "SELECT count(*) FROM effects WHERE reference = {{ref}}",
		SQL: func(ctx context.Context, query string, args ...any) (n int, err error) {
			err = pool.QueryRow(ctx, query, args...).Scan(&n)
			return n, err
		},
	}
	var group sync.WaitGroup
	defer group.Wait()
	for misuse, fails := range map[defect]string{
		"none":          "",
		noTenantInScope: "P-08",
		randomVendorKey: "P-18 P-19",
	} {
		repeat(t, &group, string(misuse), func(t *testing.T) {
			report := runProbe(t, func(stub string) probe.Config {
				s := httptest.NewServer(libraryService(pool, misuse, "http://"+stub))
				t.Cleanup(s.Close)
				return newConfig(s.URL, stub, counter)
			})
			expect(t, report.Results, probe.Fail, fails)
			if fails == "" {
				expect(t, report.Results, probe.Pass, strings.NewReplacer(" P-17", "", " P-20 P-20b", "").Replace(allTests))
			}
		})
	}
}

// libraryService serves the routes of [server] through the library's middleware.
func libraryService(pool *pgxpool.Pool, misuse defect, vendor string) http.Handler {
	m := idempotency.New(pavedroad.FromPGX(pool), idempotency.Options{
		Logger: slog.New(slog.DiscardHandler),
		Tenant: func(r *http.Request) string {
			if misuse == noTenantInScope {
				return "default"
			}
			return strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "+tokenPrefix)
		},
	})
	// insert writes the row unless an earlier attempt has, and returns its id.
	insert := func(ctx context.Context, in input) (id string, err error) {
		if point, err := m.RecoveryPoint(ctx, &id); point != "" || err != nil {
			return id, err
		}
		tx, err := m.Tx(ctx)
		if err != nil {
			return "", err
		}
		if _, err := tx.Exec(ctx, "INSERT INTO effects VALUES ($1)", in.Reference); err != nil {
			return "", err
		}
		id = rand.Text()
		return id, m.Checkpoint(ctx, "inserted", id)
	}
	execute := func(r *http.Request) *response {
		var in input
		if json.NewDecoder(r.Body).Decode(&in) != nil {
			return problem(http.StatusBadRequest, "invalid_body")
		}
		if in.Card == "declined" {
			return problem(http.StatusPaymentRequired, "card_declined")
		}
		key := idempotency.DerivedKey(r.Context(), "charge")
		if misuse == randomVendorKey {
			key = idempotency.NewKey()
		}
		id, err := insert(r.Context(), in)
		if err != nil {
			return problem(http.StatusInternalServerError, "internal_error")
		}
		if r.PathValue("order") != "" {
			if failure := charge(r.Context(), vendor, key, in); failure != nil {
				return failure
			}
		}
		return &response{status: http.StatusCreated, body: fmt.Sprintf(`{"id":%q}`, id)}
	}
	handler := func(w http.ResponseWriter, r *http.Request) error {
		resp := execute(r)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(resp.status)
		_, err := fmt.Fprint(w, resp.body)
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("POST /orders", m.Handle("order", handler))
	mux.Handle("POST /orders/{order}/payments", m.Handle("pay", handler))
	return mux
}
