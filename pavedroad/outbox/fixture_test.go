package outbox_test

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"encoding/json"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func TestOnPostgreSQL(t *testing.T) {
	server := pgtest.Shared(t)
	t.Run("pgx", func(t *testing.T) {
		suite(t, server, func(t *testing.T, url string) pavedroad.DB[pgx.Tx] {
			pool, err := pgxpool.New(t.Context(), url+"&pool_max_conns=12")
			must(t, err)
			t.Cleanup(pool.Close)
			return pavedroad.FromPGX(pool)
		})
	})
	t.Run("sql", func(t *testing.T) {
		suite(t, server, func(t *testing.T, url string) pavedroad.DB[*sql.Tx] {
			db, err := sql.Open("pgx", url)
			must(t, err)
			t.Cleanup(func() { db.Close() })
			return pavedroad.FromSQL(db)
		})
	})
	t.Run("in a schema, and serializable", func(t *testing.T) {
		suite(t, server, func(t *testing.T, url string) pavedroad.DB[pgx.Tx] {
			pool, err := pgxpool.New(t.Context(), url+"&pool_max_conns=12&default_transaction_isolation=serializable")
			must(t, err)
			t.Cleanup(pool.Close)
			return pavedroad.FromPGX(pool).InSchema("Road").WithIsolation(sql.LevelReadCommitted)
		})
	})
	t.Run("a driver that cannot listen", func(t *testing.T) {
		config, err := pgx.ParseConfig(server.Database(t))
		must(t, err)
		db := sql.OpenDB(otherDriver{stdlib.GetConnector(*config)})
		t.Cleanup(func() { db.Close() })
		f := newFixture(t, pavedroad.FromSQL(db))
		if err := f.raw.Listen(t.Context(), "any", nil); !errors.Is(err, errors.ErrUnsupported) {
			t.Fatalf("Listen: %v", err)
		}
		f.sweep()
	})
	t.Run("an idle relay leaves a read-only connection", func(t *testing.T) {
		db, err := sql.Open("pgx", server.Database(t))
		must(t, err)
		t.Cleanup(func() { db.Close() })
		f := newFixture(t, pavedroad.FromSQL(db))
		db.SetMaxIdleConns(10)
		var all []driver.Transaction
		for range 5 {
			_, tx := f.begin()
			all = append(all, tx)
		}
		for _, tx := range all {
			_, err := tx.Exec(t.Context(), `SET default_transaction_read_only = on`)
			must(t, errors.Join(err, tx.Commit(t.Context())))
		}
		f.start(f.relay(f.broker(nil), outbox.RelayOptions{Sweep: 10 * time.Millisecond}))
		f.await("a writable connection", func() bool {
			return f.count(`pg_settings WHERE name = 'transaction_read_only' AND setting = 'off'`) == 1
		})
	})
	t.Run("the connection is lost at the relay's commit", func(t *testing.T) {
		proxy := server.Proxy(t, server.Database(t))
		db, err := sql.Open("pgx", proxy.URL)
		must(t, err)
		t.Cleanup(func() { db.Close() })
		f := newFixture(t, pavedroad.FromSQL(db))
		f.fill("a", 1, 1)
		cut := sync.OnceFunc(proxy.DropCommit)
		b := f.broker(func(string, int64) error { cut(); return nil })
		f.start(f.relay(b, outbox.RelayOptions{}))
		f.drained()
		b.want(2)
	})
}

// otherDriver hides from the library that its connections are those of pgx.
type otherDriver struct{ sqldriver.Connector }

func (d otherDriver) Connect(ctx context.Context) (sqldriver.Conn, error) {
	type standard interface {
		sqldriver.Conn
		sqldriver.ConnBeginTx
		sqldriver.ExecerContext
		sqldriver.QueryerContext
	}
	conn, err := d.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return struct{ standard }{conn.(standard)}, nil
}

func newFixture[Tx any](t *testing.T, db pavedroad.DB[Tx]) fixture[Tx] {
	f := fixture[Tx]{t, db, driver.DB[Tx](db), outbox.New(db, newValidator(t, envelope.Enforce))}
	f.exec(`DROP SCHEMA public CASCADE; CREATE SCHEMA public; DROP SCHEMA IF EXISTS "Road" CASCADE`)
	if f.raw.Schema() != "" {
		f.exec(`CREATE TABLE public.outbox ()`) // of the service
	}
	must(t, pavedroad.Migrate(t.Context(), db, pavedroad.Outbox))
	return f
}

func suite[Tx any](t *testing.T, server *pgtest.Cluster, open func(*testing.T, string) pavedroad.DB[Tx]) {
	url := server.Database(t)
	for name, test := range map[string]func(fixture[Tx]){
		"a refused event fails the transaction":   fixture[Tx].refusedEvent,
		"the validated bytes are published":       fixture[Tx].validatedBytes,
		"a commit wakes the relay":                fixture[Tx].wakeOnCommit,
		"the sweep finds what did not notify":     fixture[Tx].sweep,
		"a late commit is published in order":     fixture[Tx].lateCommit,
		"several relays keep the order":           fixture[Tx].severalRelays,
		"a failed event is not overtaken":         fixture[Tx].failedEvent,
		"a poison row holds up its aggregate":     fixture[Tx].poison,
		"sick aggregates step aside":              fixture[Tx].sickAggregates,
		"a topic that hangs holds up no other":    fixture[Tx].hangingTopic,
		"the last attempt makes a dead letter":    fixture[Tx].lastAttempt,
		"the tables are not migrated":             fixture[Tx].notMigrated,
		"an event id is not used again":           fixture[Tx].reusedID,
		"a correction repeats a version":          fixture[Tx].correction,
		"a fence closes an old primary":           fixture[Tx].fence,
		"rows show an unknown epoch":              fixture[Tx].epochOfRows,
		"rows are republished in order":           fixture[Tx].republish,
		"a failed run frees the operators' lock":  fixture[Tx].republishFails,
		"pruned rows are not republished":         fixture[Tx].republishPruned,
		"the service sets a role and a path":      fixture[Tx].tenant,
		"deleting a dead letter skips it":         fixture[Tx].discard,
		"an outage makes no dead letter":          fixture[Tx].outage,
		"missing results acknowledge nothing":     fixture[Tx].missingResults,
		"a relay loses its connection":            fixture[Tx].lostConnection,
		"the claim of a frozen relay ends":        fixture[Tx].frozenRelay,
		"a stopped relay deletes what it sent":    fixture[Tx].stop,
		"the pruner deletes only old rows":        fixture[Tx].prune,
		"invalid arguments are reported at start": fixture[Tx].invalidArguments,
	} {
		t.Run(name, func(t *testing.T) { test(newFixture(t, open(t, url))) })
	}
}

const maxBytes = 2000

func newValidator(t *testing.T, mode envelope.Mode) *envelope.Validator {
	source, err := envelope.FromFS(fstest.MapFS{"events/order.paid/1.json": {Data: []byte(
		`{"type":"object","properties":{"note":{"type":"string"},"n":{"type":"number"}}}`)}})
	must(t, err)
	v, err := envelope.NewValidator(t.Context(), source, envelope.Options{MaxBytes: maxBytes, Mode: mode, Observer: func(envelope.Judgement) {}})
	must(t, err)
	return v
}

func paid(order string, version int64) *envelope.Envelope {
	return &envelope.Envelope{EventType: "order.paid", SchemaVersion: 1, AggregateType: "order", AggregateID: order,
		AggregateVersion: version, Producer: "orders", CorrelationID: "r", Payload: json.RawMessage(`{}`)}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type fixture[Tx any] struct {
	*testing.T
	db  pavedroad.DB[Tx]
	raw driver.DB[Tx]
	box *outbox.Outbox[Tx]
}

func (f fixture[Tx]) exec(statement string, args ...any) {
	f.Helper()
	_, err := f.raw.Pool().Exec(f.Context(), statement, args...)
	must(f.T, err)
}

func (f fixture[Tx]) count(from string) (n int) {
	f.Helper()
	must(f.T, driver.QueryRow(f.Context(), f.raw.Pool(), []any{&n}, "SELECT count(*) FROM "+from))
	return n
}

// begin inserts events in a transaction that stays open.
func (f fixture[Tx]) begin(events ...*envelope.Envelope) (Tx, driver.Transaction) {
	f.Helper()
	tx, err := f.raw.Begin(f.Context())
	must(f.T, err)
	f.Cleanup(func() { f.raw.In(tx).Rollback(context.Background()) })
	for _, e := range events {
		must(f.T, f.box.Insert(f.Context(), tx, "orders", e))
	}
	return tx, f.raw.In(tx)
}

func (f fixture[Tx]) commit(events ...*envelope.Envelope) {
	f.Helper()
	_, tx := f.begin(events...)
	must(f.T, tx.Commit(f.Context()))
}

// fill stores a range of versions of an aggregate quickly, and does not notify.
func (f fixture[Tx]) fill(order string, first, last int) {
	f.Helper()
	f.exec(`INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, type, payload)
		SELECT gen_random_uuid(), 'orders', 'order', $1, v, 'order.paid', json_build_object('aggregate_version', v)
		FROM generate_series($2::int, $3::int) v`, order, first, last)
}

func (f fixture[Tx]) relay(p outbox.Publisher, options outbox.RelayOptions) *outbox.Relay {
	options.Logger = slog.New(slog.DiscardHandler)
	return outbox.NewRelay(f.db, p, options)
}

// start runs a loop until the test ends or stop is called.
func (f fixture[Tx]) start(loop interface{ Run(context.Context) error }) (stop func()) {
	ctx, cancel := context.WithCancel(f.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := loop.Run(ctx); err != nil {
			f.Error(err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	f.Cleanup(stop)
	return stop
}

func (f fixture[Tx]) await(what string, done func() bool) {
	f.Helper()
	for deadline := time.Now().Add(30 * time.Second); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.Fatal("timed out waiting for " + what)
		}
	}
}

func (f fixture[Tx]) drained() {
	f.Helper()
	f.await("an empty outbox", func() bool { return f.count("outbox") == 0 })
}

// A broker stores messages, and fails the test if a version arrives before its predecessor.
type broker struct {
	t    *testing.T
	fail func(key string, version int64) error // may be nil; called under the lock

	sync.Mutex
	messages []outbox.Message
	latest   map[string]int64
}

func (f fixture[Tx]) broker(fail func(string, int64) error) *broker {
	return &broker{t: f.T, fail: fail, latest: map[string]int64{}}
}

func (b *broker) Publish(_ context.Context, messages []outbox.Message) []error {
	b.Lock()
	defer b.Unlock()
	results := make([]error, len(messages))
	for i, m := range messages {
		var e envelope.Envelope
		if err := json.Unmarshal(m.Value, &e); err != nil {
			b.t.Error(err)
		}
		if b.fail != nil {
			if results[i] = b.fail(m.Key, e.AggregateVersion); results[i] != nil {
				continue
			}
		}
		if e.AggregateVersion > b.latest[m.Key]+1 {
			b.t.Errorf("%s: version %d follows version %d", m.Key, e.AggregateVersion, b.latest[m.Key])
		}
		b.messages, b.latest[m.Key] = append(b.messages, m), max(b.latest[m.Key], e.AggregateVersion)
	}
	return results
}

func (b *broker) want(messages int) {
	b.t.Helper()
	b.Lock()
	defer b.Unlock()
	if len(b.messages) != messages {
		b.t.Errorf("the broker has %d messages, want %d", len(b.messages), messages)
	}
}

type publisherFunc func(context.Context, []outbox.Message) []error

func (f publisherFunc) Publish(ctx context.Context, messages []outbox.Message) []error {
	return f(ctx, messages)
}
