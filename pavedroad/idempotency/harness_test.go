package idempotency

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// An opener connects with one driver and a pool of a given size.
type opener[Tx any] func(t testing.TB, url string, size int) pavedroad.DB[Tx]

func openSQL(t testing.TB, url string, size int) pavedroad.DB[*sql.Tx] {
	db, err := sql.Open("pgx", url)
	must(t, err)
	db.SetMaxOpenConns(size)
	t.Cleanup(func() { db.Close() })
	return pavedroad.FromSQL(db)
}

func openPGX(t testing.TB, url string, size int) pavedroad.DB[pgx.Tx] {
	config, err := pgxpool.ParseConfig(url)
	must(t, err)
	config.MaxConns = int32(size)
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	must(t, err)
	t.Cleanup(pool.Close)
	return pavedroad.FromPGX(pool)
}

func TestPostgreSQL(t *testing.T) {
	server := pgtest.New(t)
	t.Run("sql", func(t *testing.T) { suite(t, server, openSQL) })
	t.Run("pgx", func(t *testing.T) { suite(t, server, openPGX) })
}

func suite[Tx any](t *testing.T, server *pgtest.Server, open opener[Tx]) {
	url := createTables(t, server, open)
	for name, test := range map[string]func(*fixture[Tx]){
		"replay": testReplay[Tx], "scope": testScope[Tx], "refusals": testRefusals[Tx], "statuses": testStatuses[Tx],
		"failed statement": testFailedStatement[Tx], "handler faults": testHandlerFaults[Tx], "misuse": testMisuse[Tx],
		"copy in flight": testCopyInFlight[Tx], "burst on a small pool": testBurst[Tx], "client gone": testClientGone[Tx],
		"lost commit": testLostCommit[Tx], "database down": testDatabaseDown[Tx], "frozen handler": testFrozenHandler[Tx],
		"resume": testResume[Tx], "takeover": testTakeover[Tx], "resolver": testResolver[Tx], "pruning": testPruning[Tx],
		"locked record": testLockedRecord[Tx], "handle": testHandle[Tx], "deadline": testDeadline[Tx], "frameworks": testFrameworks[Tx],
		"renamed route": testRenamedRoute[Tx], "two names at once": testTwoNamesAtOnce[Tx], "forms": testForms[Tx], "gzip": testGzip[Tx],
		"route hosts": testRouteHosts[Tx], "older form": testOlderForm[Tx], "two schemas": testTwoSchemas[Tx],
		"unmigrated": testUnmigrated[Tx], "serializable": testSerializable[Tx], "session": testSession[Tx], "own schema": testOwnSchema[Tx],
		"back-off": testBackoff[Tx], "early without a route": testEarlyWithoutRoute[Tx], "early in Run": testEarlyInRun[Tx],
		"queue": testQueue[Tx], "queue by default": testQueueByDefault[Tx], "settle": testSettle[Tx], "no queue": testNoQueue[Tx],
		"steps": testSteps[Tx], "step model": testStepModel[Tx], "guards": testGuards[Tx], "last error of a misuse": testLastErrorOfMisuse[Tx],
		"observe": testObserve[Tx], "lookup": testLookup[Tx], "tenants": testTenants[Tx], "duplicates": testDuplicates[Tx], "model": testModel[Tx],
	} {
		t.Run(name, func(t *testing.T) {
			f := (&fixture[Tx]{T: t, server: server, open: open}).at(url)
			f.exec("DELETE FROM idempotency_keys; DELETE FROM idempotency_failures; DELETE FROM effects")
			test(f)
		})
	}
}

func createTables[Tx any](t testing.TB, server *pgtest.Server, open opener[Tx]) string {
	url := server.Database(t)
	db := open(t, url, 1)
	must(t, pavedroad.Migrate(t.Context(), db, pavedroad.Idempotency))
	_, err := driver.DB[Tx](db).Pool().Exec(t.Context(), "CREATE TABLE effects (id SERIAL PRIMARY KEY, name TEXT NOT NULL)")
	must(t, err)
	return url
}

type fixture[Tx any] struct {
	*testing.T
	server *pgtest.Server
	url    string
	open   opener[Tx]
	admin  driver.Querier

	cacheBytes int // of a service whose options name none
}

// at returns the fixture for another URL.
func (f *fixture[Tx]) at(url string) *fixture[Tx] {
	return &fixture[Tx]{T: f.T, server: f.server, url: url, open: f.open, admin: driver.DB[Tx](f.open(f, url, 1)).Pool(), cacheBytes: f.cacheBytes}
}

func (f *fixture[Tx]) exec(statement string, args ...any) {
	f.Helper()
	_, err := f.admin.Exec(f.Context(), statement, args...)
	must(f, err)
}

func (f *fixture[Tx]) value(query string) (value string) {
	f.Helper()
	must(f, driver.QueryRow(f.Context(), f.admin, []any{&value}, "SELECT coalesce(("+query+")::text, '')"))
	return value
}

func (f *fixture[Tx]) want(query, want string) {
	f.Helper()
	if got := f.value(query); got != want {
		f.Errorf("%s: got %q, want %q", query, got, want)
	}
}

func (f *fixture[Tx]) wantEffects(want string) {
	f.Helper()
	f.want("SELECT string_agg(name, ' ' ORDER BY id) FROM effects", want)
}

// A service is one process.
type service[Tx any] struct {
	*Middleware[Tx]
	mux  *http.ServeMux
	logs *logBuffer
}

func (f *fixture[Tx]) service(options Options) *service[Tx] { return f.serviceAt(f.url, 2, options) }

func (f *fixture[Tx]) serviceAt(url string, poolSize int, options Options) *service[Tx] {
	s := &service[Tx]{mux: http.NewServeMux(), logs: &logBuffer{}}
	options.Tenant = func(r *http.Request) string { return strings.TrimPrefix(r.Header.Get("Authorization"), "secret-") }
	options.Routes, options.Logger = s.mux, slog.New(slog.NewTextHandler(s.logs, nil))
	options.CacheBytes = cmp.Or(options.CacheBytes, f.cacheBytes)
	s.Middleware = New(f.open(f, url, poolSize), options)
	return s
}

func (s *service[Tx]) handle(pattern string, handler http.HandlerFunc) *service[Tx] {
	s.mux.Handle(pattern, s.Wrap(handler))
	return s
}

func (s *service[Tx]) named(pattern, name string, handler func(http.ResponseWriter, *http.Request) error) *service[Tx] {
	s.mux.Handle(pattern, s.Handle(name, handler))
	return s
}

// write inserts an effect in the handler's transaction.
func (s *service[Tx]) write(ctx context.Context, name string) (id int, err error) {
	tx, err := s.Tx(ctx)
	if err == nil {
		err = driver.QueryRow(ctx, s.db.In(tx), []any{&id}, "INSERT INTO effects (name) VALUES ($1) RETURNING id", name)
	}
	return id, err
}

// local is a handler of one transaction. It calls pause, if any, after its write.
func (s *service[Tx]) local(pause func()) *service[Tx] {
	return s.handle("/", func(w http.ResponseWriter, r *http.Request) {
		id, err := s.write(r.Context(), "order")
		if pause != nil {
			pause()
		}
		respond(w, id, err)
	})
}

// phased is a handler that calls a vendor between two transactions.
func (s *service[Tx]) phased(vendor func(r *http.Request, key string) error) *service[Tx] {
	return s.handle("POST /orders/{shop}", func(w http.ResponseWriter, r *http.Request) {
		ctx := r.Context()
		var id int
		point, err := s.RecoveryPoint(ctx, &id)
		if err == nil && point == "" {
			if id, err = s.write(ctx, "order"); err == nil {
				err = s.Checkpoint(ctx, "created", id)
			}
		}
		if err == nil {
			err = vendor(r, DerivedKey(ctx, "charge"))
		}
		if err == nil {
			_, err = s.write(context.WithoutCancel(ctx), "paid") // only the fence stops a late attempt
		}
		respond(w, id, err)
	})
}

func respond(w http.ResponseWriter, id int, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusCreated)
	fmt.Fprint(w, id)
}

func request(target, key, body string) *http.Request {
	r := httptest.NewRequest(http.MethodPost, target, strings.NewReader(body))
	r.Header = http.Header{"Authorization": {"secret-acme"}, keyHeader: {key}, "Content-Type": {"application/json"}}
	return r
}

func (s *service[Tx]) do(r *http.Request) reply {
	w := httptest.NewRecorder()
	s.mux.ServeHTTP(w, r)
	return reply{w}
}

func (s *service[Tx]) post(key string) reply { return s.do(request("/orders/7", key, "{}")) }

// start posts in the background.
func (s *service[Tx]) start(key string) <-chan reply {
	done := make(chan reply, 1)
	go func() { done <- s.post(key) }()
	return done
}

type reply struct{ *httptest.ResponseRecorder }

// String is the status, the error code, and whether the reply is a replay or asks for a retry.
func (r reply) String() string {
	var body struct{ Code string }
	json.Unmarshal(r.Body.Bytes(), &body)
	words := []string{fmt.Sprint(r.Code), body.Code}
	if r.Header().Get(replayedHeader) == "true" {
		words = append(words, "replayed")
	}
	if r.Header().Get("Retry-After") != "" {
		words = append(words, "retry")
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

const (
	busy     = "409 idempotency_key_in_progress retry"
	reused   = "422 idempotency_key_reused"
	tooOld   = "422 idempotency_key_expired"
	unknown  = "503 idempotency_outcome_unknown retry"
	noStore  = "503 idempotency_store_unavailable retry"
	timedOut = "503 deadline_exceeded retry"
	conflict = "503 transaction_conflict retry"
)

func (r reply) want(t testing.TB, want string) reply {
	t.Helper()
	if r.String() != want {
		t.Errorf("got %s, want %s; body: %s", r, want, r.Body)
	}
	return r
}

// A gate holds the first handler that reaches it.
type gate struct {
	first           chan struct{}
	reached, opened chan struct{}
}

func newGate() *gate {
	return &gate{make(chan struct{}, 1), make(chan struct{}), make(chan struct{})}
}

func (g *gate) pause() {
	select {
	case g.first <- struct{}{}:
		close(g.reached)
		<-g.opened
	default:
	}
}

type logBuffer struct {
	sync.Mutex
	text bytes.Buffer
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.Lock()
	defer b.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) contains(text string) bool {
	b.Lock()
	defer b.Unlock()
	return strings.Contains(b.text.String(), text)
}

func keyAged(age time.Duration) string {
	return uuidV7(time.Now().Add(-age), [16]byte(digest([]byte(NewKey()))))
}

func readAll(r io.Reader) string {
	text, _ := io.ReadAll(r)
	return string(text)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Errorf("timed out waiting for %s", what)
			return
		}
	}
}
