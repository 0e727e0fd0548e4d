package released

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// The keys of the stored requests. The first three are UUIDv7.
const (
	completedKey = "019b76da-a800-7000-8000-000000000001"
	declinedKey  = "019b76da-a800-7000-8000-000000000002"
	retriedKey   = "019b76da-a800-7000-8000-000000000003"
	stuckKey     = "5f0c2d9e-6b1a-4c57-9e38-000000000004"
	expiredKey   = "5f0c2d9e-6b1a-4c57-9e38-000000000005"
)

// century keeps the stored rows from expiring.
const century = 100 * 365 * 24 * time.Hour

// A service uses the three parts of the library. recordTables ran it with a release's library
// and with faults; the tests run it on the tables that it left, with today's library and no fault.
type service struct {
	*testing.T
	faulty    bool
	pool      *pgxpool.Pool
	db        pavedroad.DB[pgx.Tx]
	validator *envelope.Validator
	routes    *http.ServeMux
	keys      *idempotency.Middleware[pgx.Tx]
	consumer  *inbox.Consumer[pgx.Tx]
}

func newService(t *testing.T, url string, faulty bool) *service {
	s := &service{T: t, faulty: faulty, pool: must(pgxpool.New(t.Context(), url+"&pool_max_conns=8")), routes: http.NewServeMux()}
	t.Cleanup(s.pool.Close)
	s.db = pavedroad.FromPGX(s.pool)
	check(t, pavedroad.Migrate(t.Context(), s.db))
	schemas := fstest.MapFS{"events/parcel.scanned/1.json": {Data: []byte(`{"type": "object"}`)}}
	s.validator = must(envelope.NewValidator(t.Context(), must(envelope.FromFS(schemas)), envelope.Options{Registry: "events"}))
	s.keys = idempotency.New(s.db, idempotency.Options{Tenant: func(*http.Request) string { return "depot" },
		Routes: s.routes, TTL: century, StuckAfter: 100 * time.Millisecond, Logger: quiet()})
	//lint:ignore SA1019 the release has only Wrap
	s.routes.Handle("POST /parcels/{id}/label", s.keys.Wrap(http.HandlerFunc(s.label)))
	s.consumer = inbox.New(s.db, inbox.Options{Name: "tracking", Retention: century, Logger: quiet()}, s.track)
	return s
}

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// label buys a label in two steps. Each step records the key that a vendor would get, and the
// weight in the request or in the recovery state.
func (s *service) label(w http.ResponseWriter, r *http.Request) {
	ctx, id := r.Context(), r.PathValue("id")
	if id == "declined" && s.faulty {
		http.Error(w, "no credit", http.StatusPaymentRequired)
		return
	}
	var state struct{ Grams int }
	step := func(name string) {
		must(must(s.keys.Tx(ctx)).Exec(ctx, `INSERT INTO steps VALUES ($1, $2, $3, $4)`, id, name, idempotency.DerivedKey(ctx, "buy"), state.Grams))
	}
	if must(s.keys.RecoveryPoint(ctx, &state)) != "weighed" {
		must(0, json.NewDecoder(r.Body).Decode(&state))
		step("weigh")
		must(0, s.keys.Checkpoint(ctx, "weighed", state))
	}
	if s.faulty && (id == "retried" || id == "stuck") {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	step("buy")
	w.Header().Set("Location", "/labels/"+id)
	w.WriteHeader(http.StatusCreated)
	fmt.Fprint(w, "label ", id)
}

func (s *service) post(id, key, body string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest("POST", "/parcels/"+id+"/label?express=1", strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Idempotency-Key", key)
	r.Header.Set("Content-Type", "application/json")
	s.routes.ServeHTTP(w, r)
	return w
}

func (s *service) track(ctx context.Context, tx pgx.Tx, e *envelope.Envelope) error {
	if s.faulty && e.AggregateVersion == 2 && (e.AggregateID == "dead" || e.AggregateID == "discarded") {
		return inbox.Permanent(errors.New("unknown depot"))
	}
	_, err := tx.Exec(ctx, `INSERT INTO effects (parcel, version) VALUES ($1, $2)`, e.AggregateID, e.AggregateVersion)
	return err
}

func scanned(parcel string, version int64) *envelope.Envelope {
	return &envelope.Envelope{EventType: "parcel.scanned", SchemaVersion: 1, AggregateType: "parcel", AggregateID: parcel,
		AggregateVersion: version, Producer: "depot", CorrelationID: "scan", Payload: []byte(`{}`)}
}

func (s *service) insert(parcel string, version int64) {
	check(s.T, pgx.BeginFunc(s.Context(), s.pool, func(tx pgx.Tx) error {
		return outbox.New(s.db, s.validator).Insert(s.Context(), tx, "parcels", scanned(parcel, version))
	}))
}

// A broker gives each message to a function.
type broker func(outbox.Message) error

func (b broker) Publish(_ context.Context, messages []outbox.Message) (results []error) {
	for _, m := range messages {
		results = append(results, b(m))
	}
	return results
}

func (s *service) relay(b broker) *outbox.Relay {
	return outbox.NewRelay(s.db, b, outbox.RelayOptions{RetryInterval: 100 * time.Millisecond, Logger: quiet()})
}

// value returns the result of a query as text.
func (s *service) value(query string) (text string) {
	s.Helper()
	check(s.T, s.pool.QueryRow(s.Context(), "SELECT coalesce(("+query+")::text, '')").Scan(&text))
	return text
}

// runUntil runs a background job of the library until a condition holds.
func (s *service) runUntil(job func(context.Context) error, done func() bool) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { s.want("the job's error", job(ctx), "<nil>") })
	for ; !done(); time.Sleep(20 * time.Millisecond) {
		check(s.T, ctx.Err())
	}
}

func (s *service) want(what string, got any, want string) {
	s.Helper()
	if fmt.Sprint(got) != want {
		s.Errorf("%s: got %v, want %s", what, got, want)
	}
}

func TestLibraryContinuesOnItsTables(t *testing.T) {
	eachRelease(t, "tables.txtar", func(t *testing.T, file string) {
		dir := t.TempDir()
		check(t, unpack(file, dir))
		url := loadDump(t, filepath.Join(dir, "tables.sql"))
		t.Run("idempotency", func(t *testing.T) { newService(t, url, false).testKeys() })
		t.Run("outbox", func(t *testing.T) { newService(t, url, false).testOutbox() })
		t.Run("inbox", func(t *testing.T) { newService(t, url, false).testInbox() })
	})
}

func (s *service) testKeys() {
	const body = `{"zone":"b","grams":250}` // the stored request, in another order and spacing
	answer := func(id, key string) []any {
		w := s.post(id, key, body)
		return []any{w.Code, w.Header().Get("Idempotent-Replayed") == "true", w.Header().Get("Location"), strings.TrimSpace(w.Body.String())}
	}
	s.want("a completed request", answer("completed", completedKey), "[201 true /labels/completed label completed]")
	s.want("a declined request", answer("declined", declinedKey), "[402 true  no credit]")
	s.want("another request with a used key", s.post("completed", completedKey, `{"grams":1}`).Code, "422")
	s.want("an expired key", s.post("expired", expiredKey, body).Code, "422")
	s.want("a client's retry", answer("retried", retriedKey), "[201 false /labels/retried label retried]")
	s.runUntil(s.keys.Run, func() bool { return s.value(`SELECT count(*) FROM steps WHERE parcel = 'stuck'`) != "1" })
	s.want("a request that the resolver finished", answer("stuck", stuckKey), "[201 true /labels/stuck label stuck]")
	s.want("the parcels whose two steps ran once, with one vendor key and one weight", s.value(`SELECT array_agg(parcel ORDER BY parcel) FROM (
		SELECT parcel FROM steps GROUP BY parcel HAVING array_agg(name ORDER BY name) = '{buy,weigh}'
		AND count(DISTINCT vendor_key) = 1 AND bool_and(grams = 250)) parcels`), "{completed,expired,retried,stuck}")
}

func (s *service) testOutbox() {
	box := outbox.New(s.db, s.validator)
	s.want("the dead letters", must(box.Status(s.Context())).DeadLetters, "2")
	s.insert("waiting", 3)
	s.insert("rejected", 3)
	var lock sync.Mutex
	published := map[string][]int64{}
	s.runUntil(s.relay(func(m outbox.Message) error {
		var e envelope.Envelope
		err := errors.Join(s.validator.Validate(m.Value), json.Unmarshal(m.Value, &e))
		s.want("a message", []any{err, m.Topic, m.ID == e.EventID}, "[<nil> parcels true]")
		lock.Lock()
		defer lock.Unlock()
		published[m.Key] = append(published[m.Key], e.AggregateVersion)
		return nil
	}).Run, func() bool { return must(box.Status(s.Context())) == outbox.Status{} })
	s.want("the published events", published, "map[rejected:[1 2 3] waiting:[1 2 3]]")
}

func (s *service) testInbox() {
	ctx := s.Context()
	const effects = `SELECT string_agg(parcel || version, ' ' ORDER BY n) FROM effects`
	s.want("the stored effects", s.value(effects), "applied1 applied2 dead1 gap1 discarded1")
	must(s.pool.Exec(ctx, `DELETE FROM effects`))
	for _, record := range must(pgx.CollectRows(must(s.pool.Query(ctx, `SELECT record FROM topic ORDER BY n`)), pgx.RowTo[string])) {
		check(s.T, s.consumer.Handle(ctx, []byte(record)))
	}
	s.want("the effects of a redelivery", s.value(effects), "")

	var states []string
	ids := map[inbox.Status]int64{}
	for _, letter := range must(s.consumer.DeadLetters(ctx, 0, 100)) {
		states, ids[letter.Status] = append(states, fmt.Sprint(letter.Status, ":", letter.ParkedBehindIt)), letter.ID
	}
	s.want("the dead letters, with the events behind them", states, "[stale:0 dead:1 parked:0 gap:0 malformed:0]")
	check(s.T, s.consumer.Replay(ctx, ids[inbox.Dead]))
	check(s.T, s.consumer.Force(ctx, ids[inbox.Stale]))
	check(s.T, s.consumer.Discard(ctx, ids[inbox.Malformed]))
	for _, e := range []*envelope.Envelope{scanned("gap", 2), scanned("applied", 3), scanned("discarded", 3)} {
		check(s.T, s.consumer.Handle(ctx, must(s.validator.Marshal(e))))
	}
	s.want("the new effects", s.value(effects), "dead2 dead3 applied2 gap2 gap3 applied3 discarded3")
	s.want("the dead letters left", len(must(s.consumer.DeadLetters(ctx, 0, 100))), "0")
}
