package outbox_test

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// A captured outbox has a publication, on a server with logical replication.
type captured struct {
	fixture[*sql.Tx]
	url    string
	server *pgtest.Server
}

func TestRecover(t *testing.T) {
	server := pgtest.New(t, "wal_level=logical")
	for name, test := range map[string]func(captured){
		"each row is republished or in the slot": captured.lostSlot,
		"a second run finishes any first":        captured.interrupted,
		"an invalidated slot is replaced":        captured.invalidated,
		"an event cannot be sent":                captured.unsendable,
		"each promotion needs an epoch":          captured.secondFailover,
		"a refusal changes nothing":              captured.refusals,
		"a service's own table is recovered":     captured.routerTable,
		"the timeline cannot be read":            captured.hiddenTimeline,
		"rights are checked first":               captured.rights,
		"operators take turns":                   captured.twoOperators,
		"no recovery removes a fence unnoticed":  captured.fencedMeanwhile,
		"the status judges slot and heartbeat":   captured.slotChecks,
	} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			c := captured{fixture: newFixture(t, openSQL(t, url).InSchema("Road")), url: url, server: server}
			c.exec(`CREATE PUBLICATION events FOR TABLE outbox WITH (publish = 'insert')`)
			c.exec(`DROP TABLE outbox_retries; DROP TABLE outbox_event_ids`) // as released
			defer c.dropSlots()
			test(c)
		})
	}
}

func openSQL(t *testing.T, url string) pavedroad.DB[*sql.Tx] {
	db, err := sql.Open("pgx", url)
	must(t, err)
	t.Cleanup(func() { db.Close() })
	return pavedroad.FromSQL(db)
}

func (c captured) dropSlots() {
	c.await("idle slots", func() bool { return c.count("pg_replication_slots WHERE active") == 0 })
	c.exec(`SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots`)
}

func confirmed(o outbox.RecoverOptions) outbox.RecoverOptions {
	o.Confirm = func(outbox.Plan) error { return nil }
	return o
}

func hourly(epoch int64) outbox.RecoverOptions {
	return confirmed(outbox.RecoverOptions{Slot: "cdc", Epoch: epoch, RepublishOptions: since(time.Hour)})
}

func (c captured) fillEpoch(order string, first, last int) {
	c.fill(order, first, last)
	c.exec(`UPDATE outbox SET writer_epoch = 1`)
}

// The slot waits for a transaction that is open, whose row the slot will not have.
func (c captured) lostSlot() {
	c.fill("a", 1, 2)
	_, open := c.begin(paid("a", 3))
	b, done := c.broker(nil), make(chan error)
	go func() { done <- outbox.Recover(c.Context(), c.db, b, hourly(0)) }()
	c.await("the slot to wait", func() bool { return c.count("pg_locks WHERE NOT granted") == 1 })
	if err := outbox.Recover(c.Context(), c.db, b, hourly(0)); err == nil {
		c.Error("a second recovery ran")
	}
	must(c.T, open.Commit(c.Context()))
	must(c.T, <-done)
	b.want(3)
	c.commit(paid("a", 4))
	const inserts = `pg_logical_slot_peek_binary_changes('cdc', NULL, NULL, 'proto_version', '1', 'publication_names', 'events') WHERE get_byte(data, 0) = 73`
	if n := c.count(inserts); n != 1 {
		c.Errorf("the slot has %d rows, want 1", n)
	}
	must(c.T, outbox.Recover(c.Context(), c.db, b, hourly(0)))
	b.want(7)
}

// The first run loses its connection before or after each of its commits, or its broker, or its slot.
func (c captured) interrupted() {
	c.fillEpoch("a", 1, 3)
	epoch := int64(1)
	try := func(name string, first func(outbox.Publisher, outbox.RecoverOptions) error) (failed bool) {
		epoch++
		c.dropSlots()
		b := c.broker(nil)
		if first(b, hourly(epoch)) == nil {
			return false
		}
		c.await("the end of the first run", func() bool { return c.count("pg_locks WHERE locktype = 'advisory'") == 0 })
		second := hourly(epoch)
		if c.check("recovery", outbox.InspectOptions{}).Severity == evctl.Error {
			if _, err := c.epoch(); !errors.Is(err, outbox.ErrFenced) {
				c.Errorf("%s: writes are open: %v", name, err)
			}
			second = confirmed(outbox.RecoverOptions{RepublishOptions: since(time.Nanosecond)}) // too late for any row
		}
		must(c.T, outbox.Recover(c.Context(), c.db, b, second))
		if got, err := c.epoch(); got != epoch || b.latest["a"] != 3 || c.count("pg_replication_slots") != 1 || c.check("recovery", outbox.InspectOptions{}).Name != "" {
			c.Errorf("%s: epoch %d, %v; version %d is published", name, got, err, b.latest["a"])
		}
		return true
	}
	for commit, failed := 1, true; failed; commit++ {
		for _, stored := range []bool{false, true} {
			failed = try(fmt.Sprint("commit ", commit, stored), func(p outbox.Publisher, o outbox.RecoverOptions) error {
				return outbox.Recover(c.Context(), c.failingAt(commit, stored), p, o)
			})
		}
		if !failed && commit < 6 {
			c.Errorf("commit %d did not fail", commit)
		}
	}
	for name, fault := range map[string]func() error{
		"the broker fails":     func() error { return outbox.ErrRejected },
		"the slot is dropped":  func() error { c.dropSlots(); return nil },
		"the connector starts": func() error { c.exec(`CREATE TEMP TABLE t (); DROP TABLE t`); c.exec(advanceSlot); return nil },
	} {
		if !try(name, func(_ outbox.Publisher, o outbox.RecoverOptions) error {
			return outbox.Recover(c.Context(), c.db, c.broker(func(string, int64) error { return fault() }), o)
		}) {
			c.Errorf("%s: the recovery succeeded", name)
		}
	}
}

const advanceSlot = `CHECKPOINT; SELECT pg_replication_slot_advance('cdc', pg_current_wal_lsn())`

// failingAt returns the database with an error at one commit, which is stored or not.
func (c captured) failingAt(commit int, stored bool) pavedroad.DB[*sql.Tx] {
	config, err := pgx.ParseConfig(c.url)
	must(c.T, err)
	db := sql.OpenDB(&commitFault{Connector: stdlib.GetConnector(*config), left: commit, stored: stored})
	c.Cleanup(func() { db.Close() })
	db.SetMaxIdleConns(0)
	return pavedroad.FromSQL(db).InSchema("Road")
}

type commitFault struct {
	sqldriver.Connector
	left   int
	stored bool
}

type faultyConn struct {
	*stdlib.Conn
	fault *commitFault
}

type faultyTx struct {
	sqldriver.Tx
	fault *commitFault
}

func (f *commitFault) Connect(ctx context.Context) (sqldriver.Conn, error) {
	conn, err := f.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return faultyConn{conn.(*stdlib.Conn), f}, nil
}

func (c faultyConn) BeginTx(ctx context.Context, options sqldriver.TxOptions) (sqldriver.Tx, error) {
	tx, err := c.Conn.BeginTx(ctx, options)
	return faultyTx{tx, c.fault}, err
}

func (t faultyTx) Commit() error {
	if t.fault.left--; t.fault.left != 0 {
		return t.Tx.Commit()
	} else if t.fault.stored {
		return errors.Join(t.Tx.Commit(), io.EOF)
	}
	return errors.Join(t.Rollback(), io.EOF)
}

func (c captured) invalidated() {
	c.exec(`SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')`)
	c.exec(`ALTER SYSTEM SET max_slot_wal_keep_size = 0`)
	c.exec(`SELECT pg_reload_conf()`)
	version := 0
	c.await("a lost slot", func() bool {
		version++
		c.fill("a", version, version)
		c.exec(`SELECT pg_switch_wal(); CHECKPOINT`)
		return c.count("pg_replication_slots WHERE wal_status = 'lost'") == 1
	})
	c.exec(`ALTER SYSTEM RESET max_slot_wal_keep_size`)
	c.exec(`SELECT pg_reload_conf()`)
	c.await("no cap", func() bool { return c.check("wal_cap", outbox.InspectOptions{}).Value < 0 })
	c.wantCheck("slot", outbox.InspectOptions{}, evctl.Error, "lost")
	b := c.broker(nil)
	must(c.T, outbox.Recover(c.Context(), c.db, b, hourly(0)))
	b.want(version)
	c.wantCheck("slot", outbox.InspectOptions{}, evctl.Error, "inactive, reserved")
}

func (c captured) unsendable() {
	c.fillEpoch("a", 1, 1)
	c.exec(`UPDATE outbox SET created_at = now() - interval '40 minutes'`)
	c.fillEpoch("b", 1, 1)
	b := c.broker(func(key string, _ int64) error { return map[string]error{"a": outbox.ErrRejected}[key] })
	c.wantError(outbox.Recover(c.Context(), c.db, b, hourly(2)), "has not finished")
	c.wantCheck("slot", outbox.InspectOptions{}, evctl.Error, "finish the recovery first")
	c.wantError(outbox.Recover(c.Context(), c.db, nil, confirmed(outbox.RecoverOptions{Relay: true})), "the recovery of slot cdc")

	var plan string
	later := outbox.RecoverOptions{RepublishOptions: since(30 * time.Minute), Confirm: func(p outbox.Plan) error { plan = fmt.Sprint(p.Steps); return nil }}
	c.wantError(outbox.Recover(c.Context(), c.db, b, later), "has not finished")
	later.Skip = true
	must(c.T, outbox.Recover(c.Context(), c.db, b, later))
	if epoch, err := c.epoch(); epoch != 2 || b.latest["b"] != 1 || !strings.Contains(plan, "events still in the outbox: 1") {
		c.Errorf("epoch %d, %v, after the plan %s", epoch, err, plan)
	}
}

func (c captured) secondFailover() {
	var plan string
	failover := outbox.RecoverOptions{Relay: true, Epoch: 2, Confirm: func(p outbox.Plan) error { plan = fmt.Sprint(p.Steps); return nil }}
	must(c.T, outbox.Recover(c.Context(), c.db, nil, failover))
	if !strings.Contains(plan, "a publication has the outbox") {
		c.Errorf("the plan for a relay does not name the publication: %s", plan)
	}
	standby, err := c.server.Standby()
	must(c.T, err)
	defer standby.Close()
	config, err := pgx.ParseConfig(c.url)
	must(c.T, err)
	next := openSQL(c.T, standby.URL(config.Database)).InSchema("Road")
	_, err = driver.DB[*sql.Tx](next).Pool().Exec(c.Context(), `SELECT pg_promote()`)
	must(c.T, err)
	c.wantError(outbox.Recover(c.Context(), next, nil, failover), "the next epoch is 3")
	failover.Epoch = 3
	must(c.T, outbox.Recover(c.Context(), next, nil, failover))
}

func (c captured) refusals() {
	b := c.broker(nil)
	refused := func(want string, change func(*outbox.RecoverOptions)) {
		c.Helper()
		o, before := hourly(2), c.checks(outbox.InspectOptions{Relay: true})
		change(&o)
		c.wantError(outbox.Recover(c.Context(), c.db, b, o), want)
		if after := c.checks(outbox.InspectOptions{Relay: true}); len(after) != len(before) || after[1] != before[1] {
			c.Errorf("%s: %v became %v", want, before, after)
		}
	}
	c.fill("a", 1, 2)
	refused("has no writer_epoch", func(*outbox.RecoverOptions) {})
	c.fillEpoch("a", 3, 3)
	refused("no thanks", func(o *outbox.RecoverOptions) { o.Confirm = func(outbox.Plan) error { return errors.New("no thanks") } })
	refused("Confirm is nil", func(o *outbox.RecoverOptions) { o.Confirm = nil })
	refused("name the connector's slot", func(o *outbox.RecoverOptions) { o.Slot = "" })
	refused("not the name of a slot", func(o *outbox.RecoverOptions) { o.Slot = "it's" })
	refused("the next epoch is 2", func(o *outbox.RecoverOptions) { o.Epoch = 1 })
	refused("the next epoch is 2", func(o *outbox.RecoverOptions) { o.Epoch = -1 })
	refused("that of the oldest row, 2", func(o *outbox.RecoverOptions) { o.Since = time.Time{} })

	c.exec(`SELECT pg_create_physical_replication_slot('standby'), pg_create_logical_replication_slot('cdc', 'pgoutput')`)
	refused("not a logical slot", func(o *outbox.RecoverOptions) { o.Slot = "standby" })
	refused("is usable", func(o *outbox.RecoverOptions) { o.Since = time.Time{} })
	stop := c.stream()
	refused("is active", func(*outbox.RecoverOptions) {})
	stop()

	c.exec(`DELETE FROM outbox WHERE seq = 1`)
	refused("pruned", func(*outbox.RecoverOptions) {})
	refused("also reconcile the consumers", func(o *outbox.RecoverOptions) { o.Since = time.Time{} })
	c.exec(`DROP PUBLICATION events`)
	refused("no publication", func(*outbox.RecoverOptions) {})
	err := outbox.Fence(c.Context(), c.db, 2)
	must(c.T, err)
	refused("as an old primary is", func(*outbox.RecoverOptions) {})
	refused("as an old primary is", func(o *outbox.RecoverOptions) { o.Epoch = 0 })
	b.want(0)
}

// stream holds the slot as a connector does.
func (c captured) stream() (stop func()) {
	conn, err := pgconn.Connect(c.Context(), c.url+"&replication=database")
	must(c.T, err)
	conn.Frontend().Send(&pgproto3.Query{String: `START_REPLICATION SLOT cdc LOGICAL 0/0 (proto_version '1', publication_names 'events')`})
	must(c.T, conn.Frontend().Flush())
	c.await("an active slot", func() bool { return c.count("pg_replication_slots WHERE active") == 1 })
	return func() {
		conn.Close(c.Context())
		c.await("an idle slot", func() bool { return c.count("pg_replication_slots WHERE active") == 0 })
	}
}

func (c captured) fencedMeanwhile() {
	o := hourly(2)
	o.Confirm = func(outbox.Plan) error { return outbox.Fence(c.Context(), c.db, 2) }
	c.wantError(outbox.Recover(c.Context(), c.db, c.broker(nil), o), "fenced database")

	c.exec(`ALTER TABLE outbox DROP CONSTRAINT outbox_fence_2`)
	c.fillEpoch("a", 1, 1)
	var fenced error
	o = hourly(2)
	o.Progress = func(int64) { fenced = outbox.Fence(c.Context(), c.db, 2) }
	must(c.T, outbox.Recover(c.Context(), c.db, c.broker(nil), o))
	c.wantError(fenced, "fence it with epoch 3")
}

func (c captured) twoOperators() {
	b, first := c.broker(nil), hourly(0)
	first.Confirm = func(outbox.Plan) error {
		c.wantError(outbox.Recover(c.Context(), c.db, b, hourly(0)), "another operator")
		_, err := outbox.Republish(c.Context(), c.db, b, since(time.Hour))
		c.wantError(err, "another operator")
		return nil
	}
	must(c.T, outbox.Recover(c.Context(), c.db, b, first))

	c.fill("a", 1, 1)
	_, open := c.begin(paid("a", 2))
	impatient := openSQL(c.T, c.url+"&lock_timeout=50").InSchema("Road")
	err := outbox.Fence(c.Context(), impatient, 2)
	c.wantError(err, "pg_stat_activity")
	c.dropSlots()
	if err := outbox.Recover(c.Context(), impatient, b, hourly(0)); driver.State(err) != "55P03" || !strings.Contains(err.Error(), "has not finished") {
		c.Errorf("a slot behind an open transaction: %v", err)
	}
	must(c.T, open.Commit(c.Context()))
	must(c.T, outbox.Recover(c.Context(), c.db, b, confirmed(outbox.RecoverOptions{})))
	b.want(2)
}

func (c captured) slotChecks() {
	inferred, named := outbox.InspectOptions{}, outbox.InspectOptions{Slot: "cdc"}
	c.fill("a", 1, 1)
	c.exec(`UPDATE outbox SET created_at = now() - interval '2 days'`)
	c.wantCheck("slot", inferred, evctl.Error, "missing")
	c.wantCheck("slot", named, evctl.Error, "missing")
	c.wantCheck("heartbeat", named, evctl.Warning, "no table")
	c.exec(`CREATE TABLE cdc_heartbeat (id int, at timestamptz)`)
	c.wantCheck("heartbeat", named, evctl.Error, "none yet")
	c.exec(`INSERT INTO cdc_heartbeat VALUES (1, now() - interval '61 s')`)
	c.wantCheck("heartbeat", inferred, evctl.Error, "ago")

	c.exec(`SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')`)
	c.wantCheck("slot", inferred, evctl.Error, "inactive")
	c.wantCheck("slot", outbox.InspectOptions{Relay: true}, evctl.Warning, "inactive")
	c.wantCheck("oldest_row", outbox.InspectOptions{Relay: true}, evctl.Error, "48h")
	defer c.stream()()
	c.exec(`INSERT INTO cdc_heartbeat VALUES (2, now())`)
	for name, want := range map[string]evctl.Severity{"slot": evctl.Info, "heartbeat": evctl.Info, "oldest_row": evctl.Info, "wal_cap": evctl.Warning} {
		c.wantCheck(name, inferred, want, "")
	}
}

func (c captured) routerTable() {
	c.exec(`DROP TABLE outbox; DROP TABLE outbox_buckets; DROP TABLE outbox_dead_letters`)
	c.wantCheck("slot", outbox.InspectOptions{Slot: "cdc"}, evctl.Error, "missing")
	c.exec(`CREATE TABLE outbox (id uuid, created_at timestamptz DEFAULT now(), aggregatetype text, aggregateid text, type text, payload jsonb,
			PRIMARY KEY (id, created_at)) PARTITION BY RANGE (created_at);
		CREATE TABLE today PARTITION OF "Road".outbox DEFAULT;
		COMMENT ON TABLE outbox IS 'the ledger''s events';
		CREATE PUBLICATION own FOR TABLE outbox WITH (publish = 'insert', publish_via_partition_root = true)`)
	insert := func(version any, epoch, minutesAgo int) error {
		_, err := c.raw.Pool().Exec(c.Context(), `INSERT INTO outbox VALUES (gen_random_uuid(), now() - $3::int * interval '1 minute', 'ledger', 'a', 't',
			jsonb_build_object('aggregate_version', $1::int, 'writer_epoch', $2::int))`, version, epoch, minutesAgo)
		return err
	}
	for version := 1; version <= 11; version++ {
		must(c.T, insert(version, 1, version)) // a later version's transaction began earlier
	}
	c.wantCheck("slot", outbox.InspectOptions{}, evctl.Error, "missing")
	c.wantCheck("publisher", outbox.InspectOptions{}, evctl.Info, "change data capture")

	b, o := c.broker(nil), hourly(2)
	c.wantError(outbox.Recover(c.Context(), c.db, b, o), "pruned")
	must(c.T, insert(nil, 1, 120))
	c.wantError(outbox.Recover(c.Context(), c.db, b, o), `no topic is given for aggregatetype "ledger"`)
	o.Topic = func(aggregateType string) string { return aggregateType + ".entries" }
	must(c.T, outbox.Recover(c.Context(), c.db, b, o))
	b.want(11)
	if b.messages[0].Topic != "ledger.entries" || insert(12, 1, 0) == nil || insert(12, 2, 0) != nil {
		c.Errorf("the topic is %s, or the epoch is not 2", b.messages[0].Topic)
	}
	if c.count(`pg_description WHERE description LIKE 'the ledger''s events_pavedroad%'`) != 1 {
		c.Error("the table has lost its comment")
	}
	if n, err := outbox.Republish(c.Context(), c.db, b, o.RepublishOptions); n != 12 {
		c.Errorf("%d events: %v", n, err)
	}
	must(c.T, insert(nil, 2, 0))
	_, err := outbox.Republish(c.Context(), c.db, b, o.RepublishOptions)
	c.wantError(err, "order is unknown")
	c.exec(`ALTER TABLE outbox DROP aggregateid`)
	c.wantError(outbox.Fence(c.Context(), c.db, 3), "router: aggregateid")
}

func (c captured) hiddenTimeline() {
	c.exec(`ALTER FUNCTION pg_walfile_name RENAME TO hidden`)
	failover := confirmed(outbox.RecoverOptions{Relay: true, Epoch: 2})
	must(c.T, outbox.Recover(c.Context(), c.db, nil, failover))
	c.wantError(outbox.Recover(c.Context(), c.db, nil, failover), "the next epoch is 3")
	failover.Epoch = 3
	must(c.T, outbox.Recover(c.Context(), c.db, nil, failover))
}

func (c captured) rights() {
	c.exec(`CREATE ROLE operator LOGIN IN ROLE pg_read_all_data`)
	db := openSQL(c.T, c.url+"&user=operator").InSchema("Road")
	c.wantError(outbox.Recover(c.Context(), db, c.broker(nil), hourly(2)), "the owner of the tables")
	c.exec(`ALTER TABLE outbox OWNER TO operator; ALTER TABLE outbox_buckets OWNER TO operator`)
	c.wantError(outbox.Recover(c.Context(), db, c.broker(nil), hourly(2)), "may not create a slot")
	c.wantCheck("epoch", outbox.InspectOptions{}, evctl.Info, "1, no fence")
	c.exec(`ALTER ROLE operator REPLICATION`)
	must(c.T, outbox.Recover(c.Context(), db, c.broker(nil), hourly(2)))
}
