package inbox_test

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// consumer is an inbox.Consumer of either driver.
type consumer interface {
	Handle(context.Context, []byte) error
	HandleBatch(context.Context, []inbox.Record) (int, error)
	DeadLetters(context.Context, int64, int) ([]inbox.DeadLetter, error)
	Count(context.Context) (map[inbox.Status]int, error)
	Replay(context.Context, int64) error
	Force(context.Context, int64) error
	Discard(context.Context, int64) error
	Run(context.Context) error
	pavedroad.Source
}

// A fixture is a database whose table effects lists the events applied, in order.
type fixture struct {
	*testing.T
	db      *sql.DB // direct
	proxy   *pgtest.Proxy
	connect func(inbox.Options) consumer // through the proxy
	atOnce  bool                         // the consumers are made by NewBatch
	calls   atomic.Int64                 // of the handler
	fixed   atomic.Bool                  // the handler no longer fails
	frozen  atomic.Bool                  // the handler waits
	waiting atomic.Bool                  // the handler has waited
}

// The handler adds the value of labelKey to the name of its effect.
type labelKey struct{}

var errVendor = fmt.Errorf("vendor: %w", context.DeadlineExceeded)

func newFixture(t *testing.T, server *pgtest.Cluster, usePGX bool, schema string) *fixture {
	url := server.Database(t)
	f := &fixture{T: t, proxy: server.Proxy(t, url)}
	open := func(url string) *sql.DB {
		db, err := sql.Open("pgx", url)
		f.must(err)
		t.Cleanup(func() { db.Close() })
		return db
	}
	f.db = open(url + "&search_path=public,road")
	f.must(pavedroad.Migrate(t.Context(), pavedroad.FromSQL(f.db).InSchema(schema), pavedroad.Inbox))
	if schema != "" { // beside a table of the service, and at the strictest level
		f.exec(`CREATE SCHEMA service; CREATE TABLE service.inbox (); DO $$ BEGIN EXECUTE format(
			'ALTER DATABASE %1$I SET search_path = service, public; ALTER DATABASE %1$I SET default_transaction_isolation = serializable', current_database()); END $$`)
	}
	f.exec(`CREATE TABLE parents (id INT PRIMARY KEY); CREATE TABLE children (id INT REFERENCES parents); CREATE SCHEMA tenant`)
	f.exec(`CREATE TABLE effects (n SERIAL, name TEXT); CREATE TABLE once (n INT UNIQUE DEFERRABLE INITIALLY DEFERRED)`)
	if usePGX {
		pool, err := pgxpool.New(t.Context(), f.proxy.URL)
		f.must(err)
		t.Cleanup(pool.Close)
		f.connect = connector[pgx.Tx](f, pavedroad.FromPGX(pool).InSchema(schema))
	} else {
		f.connect = connector(f, pavedroad.FromSQL(open(f.proxy.URL)).InSchema(schema))
	}
	return f
}

// connector makes consumers whose handler writes its effect, and then fails as the event asks.
func connector[Tx any](f *fixture, db pavedroad.DB[Tx]) func(inbox.Options) consumer {
	return func(o inbox.Options) consumer {
		if o.Name == "" {
			o.Name = "test"
		}
		o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
		handler := func(ctx context.Context, tx Tx, e *envelope.Envelope) error {
			q := driver.DB[Tx](db).In(tx)
			name, failure, _ := strings.Cut(e.CorrelationID, "!")
			f.calls.Add(1)
			if label, ok := ctx.Value(labelKey{}).(string); ok {
				name += "/" + label
			}
			for f.frozen.Load() {
				f.waiting.Store(true)
				time.Sleep(10 * time.Millisecond)
			}
			if failure == "slow" {
				time.Sleep(2 * time.Second)
			}
			if _, err := q.Exec(ctx, `INSERT INTO public.effects (name) VALUES ($1)`, name); err != nil || f.fixed.Load() {
				return err
			}
			var err error
			switch failure {
			case "permanent":
				err = fmt.Errorf("wrapped: %w", inbox.Permanent(errors.New("no currency \x00\xff")))
			case "panic":
				panic("nil map")
			case "json":
				err = json.Unmarshal(e.Payload, new(int))
			case "sql":
				_, err = q.Exec(ctx, `INSERT INTO effects (name) VALUES ($1)`, "\x00")
			case "commit":
				_, err = q.Exec(ctx, `INSERT INTO once VALUES (1), (1)`)
			case "swallow":
				q.Exec(ctx, `SELECT 1/0`)
			case "timeout":
				err = errVendor
			case "outage":
				err = pavedroad.Outage(errVendor)
			case "refused":
				err = &net.OpError{Op: "dial", Err: errVendor}
			case "hang":
				<-ctx.Done()
				err = ctx.Err()
			case "late":
				<-ctx.Done()
			case "impatient", "careless": // the end of a statement's context closes the connection
				short, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
				defer cancel()
				if q.Exec(short, `SELECT pg_sleep(0.3)`); failure == "impatient" {
					_, err = q.Exec(ctx, `SELECT 1`)
				}
			case "freeze":
				for !f.fixed.Load() {
					time.Sleep(10 * time.Millisecond)
				}
			case "child":
				_, err = q.Exec(ctx, `INSERT INTO children VALUES (1)`)
			case "parent":
				_, err = q.Exec(ctx, `INSERT INTO parents VALUES (1)`)
			case "tenant":
				_, err = q.Exec(ctx, `SET search_path = tenant; SET LOCAL ROLE pg_monitor`)
			case "key":
				_, err = q.Exec(ctx, `INSERT INTO effects (name) VALUES ($1)`, inbox.DerivedKey(ctx, "charge"))
			case "terminate":
				_, err = q.Exec(ctx, `SELECT pg_terminate_backend(pg_backend_pid())`)
			case "deadlock":
				_, err = q.Exec(ctx, `DO $$ BEGIN RAISE deadlock_detected; END $$`)
			}
			return err
		}
		if !f.atOnce {
			return inbox.New(db, o, handler)
		}
		return inbox.NewBatch(db, o, func(ctx context.Context, tx Tx, events []*envelope.Envelope) error {
			for _, e := range events {
				if err := handler(ctx, tx, e); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

// event builds the event that a name describes: the aggregate's letter, the version, then
// optionally @epoch, ' for another event id, ? for another type and !failure.
func event(name string) []byte {
	version, epoch, eventType := 0, "", "order.paid"
	fmt.Sscanf(name[1:], "%d", &version)
	if _, rest, ok := strings.Cut(name, "@"); ok {
		epoch = `"writer_epoch":` + rest[:1] + `,`
	}
	if strings.Contains(name, "?") {
		eventType = "order.noted"
	}
	if strings.HasSuffix(name, "!stub") {
		eventType = envelope.QuarantinedType
	}
	identity, _, _ := strings.Cut(name, "!")
	return fmt.Appendf(nil, `{"event_id":"01920000-0000-7000-8000-0000%08x","event_type":%q,"schema_version":1,"aggregate_type":"order","aggregate_id":%q,`+
		`"aggregate_version":%d,%s"occurred_at":"2020-01-01T00:00:00.000Z","producer":"orders","correlation_id":%q,"payload":{"total":1}}`,
		crc32.ChecksumIEEE([]byte(identity)), eventType, name[:1], version, epoch, name)
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) exec(statement string) {
	f.Helper()
	_, err := f.db.Exec(statement)
	f.must(err)
}

func (f *fixture) text(query string) (text string) {
	f.Helper()
	f.must(f.db.QueryRow(query).Scan(&text))
	return text
}

func (f *fixture) reset() {
	f.fixed.Store(false)
	f.calls.Store(0)
	f.exec(`DELETE FROM inbox_retries; DELETE FROM effects; DELETE FROM inbox; DELETE FROM inbox_aggregates; DELETE FROM inbox_dead_letters`)
}

func (f *fixture) deliver(c consumer, names string) {
	f.Helper()
	for name := range strings.FieldsSeq(names) {
		f.must(c.Handle(f.Context(), event(name)))
	}
}

func (f *fixture) letters(c consumer) []inbox.DeadLetter {
	f.Helper()
	list, err := c.DeadLetters(f.Context(), 0, 100)
	f.must(err)
	return list
}

const effects = `SELECT coalesce(string_agg(name, ' ' ORDER BY n), '') FROM effects`

// want compares the effects, and the dead letters in the form a1:dead.
func (f *fixture) want(c consumer, applied, letters string) {
	f.Helper()
	var list []string
	for _, d := range f.letters(c) {
		list = append(list, fmt.Sprintf("%s%d:%s", d.AggregateID, d.AggregateVersion, d.Status))
	}
	if got, left := f.text(effects), strings.Join(list, " "); got != applied || left != letters {
		f.Errorf("applied %q and left %q, want %q and %q", got, left, applied, letters)
	}
}
