package upkeep

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/outbox"
)

const (
	relayTable = `CREATE TABLE outbox (
		seq BIGSERIAL, created_at TIMESTAMPTZ NOT NULL DEFAULT now(), bucket SMALLINT NOT NULL CHECK (bucket BETWEEN 0 AND 63),
		event_id UUID NOT NULL, aggregate_id BIGINT NOT NULL, aggregate_version BIGINT NOT NULL, event_type TEXT NOT NULL,
		schema_version INT NOT NULL, payload JSONB NOT NULL, PRIMARY KEY (seq, created_at)) PARTITION BY RANGE (created_at);
		CREATE INDEX outbox_by_bucket ON outbox (bucket, seq);`
	capturedTable = `CREATE TABLE outbox (
		id UUID NOT NULL, created_at TIMESTAMPTZ NOT NULL DEFAULT now(), aggregatetype TEXT NOT NULL, aggregateid TEXT NOT NULL,
		type TEXT NOT NULL, payload JSONB NOT NULL, PRIMARY KEY (id, created_at)) PARTITION BY RANGE (created_at);
		CREATE PUBLICATION outbox_pub FOR TABLE outbox WITH (publish = 'insert', publish_via_partition_root = true);`
	oldPartition = `CREATE TABLE "Old one" PARTITION OF outbox FOR VALUES FROM ('2020-01-01 00:00+00') TO ('2020-01-02 00:00+00');`

	oldTime     = `'2020-01-01 12:00+00'`
	relayRow    = `INSERT INTO outbox VALUES (DEFAULT, %s, 1, gen_random_uuid(), 1, 1, 'entry_posted', 1, '{}')`
	capturedRow = `INSERT INTO outbox VALUES (gen_random_uuid(), %s, 'ledger', '1', 'entry_posted', '{"aggregate_version": 1}')`

	patient = time.Minute // a time-out that a test does not reach
)

// A fixture is a database with an outbox, and the options of its runs.
type fixture struct {
	*testing.T
	Options
	url, schema string
	pool        *pgxpool.Pool
}

func newFixture(t *testing.T, server *pgtest.Cluster, sql string) *fixture {
	f := &fixture{T: t, url: server.Database(t), Options: Options{LockTimeout: patient}}
	f.pool = f.connect("")
	f.exec(sql)
	return f
}

// connect takes further parameters of the URL.
func (f *fixture) connect(parameters string) *pgxpool.Pool {
	pool, err := pgxpool.New(f.Context(), f.url+"&default_query_exec_mode=exec&pool_max_conns=8"+parameters)
	f.must(err)
	f.Cleanup(pool.Close)
	return pool
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) exec(sql string) {
	f.Helper()
	_, err := f.pool.Exec(f.Context(), sql)
	f.must(err)
}

func (f *fixture) text(query string) (text string) {
	f.Helper()
	f.must(f.pool.QueryRow(f.Context(), `SELECT coalesce((`+query+`)::text, '')`).Scan(&text))
	return text
}

// open leaves a transaction open after a statement.
func (f *fixture) open(sql string) pgx.Tx {
	f.Helper()
	tx, err := f.pool.Begin(f.Context())
	f.must(err)
	f.Cleanup(func() { tx.Rollback(context.Background()) })
	_, err = tx.Exec(f.Context(), sql)
	f.must(err)
	return tx
}

func (f *fixture) await(condition string) {
	for f.text(condition) != "true" {
		time.Sleep(10 * time.Millisecond)
	}
}

func (f *fixture) awaitLock(condition string) {
	f.await(`EXISTS (SELECT FROM pg_locks JOIN pg_database d ON d.oid = database WHERE datname = current_database() AND ` + condition + `)`)
}

// start begins a run, and returns a function that waits for its end.
func (f *fixture) start() func() (Report, error) {
	var report Report
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		report, err = Run(f.Context(), f.pool, f.schema, f.Options)
	}()
	return func() (Report, error) {
		<-done
		return report, err
	}
}

func (f *fixture) run() (Report, error) { return f.start()() }

func (f *fixture) output(report Report, err error) string {
	f.Helper()
	f.must(err)
	var text strings.Builder
	f.must(report.Write(&text))
	return strings.Join(strings.Fields(text.String()), " ")
}

// expect checks the report's line about the old partition, and that the database and the exit code agree with it.
func (f *fixture) expect(run func() (Report, error), action, detail string) {
	f.Helper()
	report, err := run()
	output := f.output(report, err)
	if !strings.HasPrefix(output, action+" Old one ") || !strings.Contains(output, detail) {
		f.Errorf("want %q and %q in: %s", action, detail, output)
	}
	if gone := f.text(`to_regclass('"Old one"')`) == ""; gone != (action == "dropped") {
		f.Errorf("the partition is gone: %t, after: %s", gone, output)
	}
	if report.Overdue() != (strings.Contains(output, "overdue") || strings.Contains(output, "recorded")) {
		f.Errorf("overdue: %t, after: %s", report.Overdue(), output)
	}
}

// A connector holds a slot, and confirms only when told.
type connector struct {
	*fixture
	conn *pgconn.PgConn
}

func (f *fixture) createSlot() {
	f.Slot = f.text(`current_database()`)
	f.exec(`SELECT pg_create_logical_replication_slot(current_database(), 'pgoutput')`)
}

func (f *fixture) startConnector() connector {
	f.createSlot()
	return f.resumeConnector()
}

func (f *fixture) resumeConnector() connector {
	conn, err := pgconn.Connect(f.Context(), f.url+"&replication=database")
	f.must(err)
	f.Cleanup(func() { conn.Conn().Close() })
	conn.Frontend().Send(&pgproto3.Query{String: `START_REPLICATION SLOT ` + f.Slot + ` LOGICAL 0/0 (proto_version '1', publication_names 'outbox_pub')`})
	f.must(conn.Frontend().Flush())
	f.await(`SELECT active FROM pg_replication_slots WHERE slot_name = current_database()`)
	return connector{f, conn}
}

// confirm sends a standby status update with the server's present position.
func (c connector) confirm() error {
	var position uint64
	if err := c.pool.QueryRow(c.Context(), `SELECT (pg_current_wal_insert_lsn() - '0/0')::bigint`).Scan(&position); err != nil {
		return err
	}
	update := []byte{'r'}
	for _, field := range []uint64{position, position, position, 0} {
		update = binary.BigEndian.AppendUint64(update, field)
	}
	c.conn.Frontend().Send(&pgproto3.CopyData{Data: append(update, 0)})
	return c.conn.Frontend().Flush()
}

// follow confirms until the test ends.
func (c connector) follow() {
	c.SlotTimeout = patient
	go func() {
		for c.confirm() == nil && sleep.For(c.Context(), 20*time.Millisecond) {
		}
	}()
}

// A sink acknowledges every message.
type sink struct{ messages int }

func (s *sink) Publish(_ context.Context, messages []outbox.Message) []error {
	s.messages += len(messages)
	return make([]error, len(messages))
}

func at(row, time string) string { return fmt.Sprintf(row, time) }
