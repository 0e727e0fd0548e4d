package outbox

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strconv"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

const (
	buckets    = 16     // the rows of outbox_buckets
	listLength = 50_000 // the LIMIT of the lists
)

// A database is a pool without the type of its transactions.
type database struct {
	// transact gives do a context that outlasts the caller's by a moment, so that a relay that is
	// stopped still deletes what the broker acknowledged.
	transact func(ctx context.Context, do func(context.Context, session) error) error
	listen   func(ctx context.Context, channel string, notify func(string)) error
}

// A session is a transaction of the library alone.
type session struct {
	driver.Querier
	migrated bool
}

// The timeouts end the claim of a relay that is frozen or cut off. The planner settings keep a
// plan that was made for an empty table from scanning a full one for each batch.
const configure = `SELECT set_config('idle_in_transaction_session_timeout', $1, true), set_config('tcp_user_timeout', $1, true),
	set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)`

const stopGrace = time.Second

// databaseOf limits each transaction to timeout, in the client and in the server.
func databaseOf[Tx any](db driver.DB[Tx], timeout time.Duration, log *slog.Logger) database {
	upgrade := &driver.Upgrade{Name: migration, Missing: "an event that keeps failing stays in the outbox, and never becomes a dead letter", Log: log}
	upgrade.Probe = `SELECT ` + retry.Usable("outbox_retries", "outbox_event_ids")
	return database{listen: db.Listen, transact: func(caller context.Context, do func(context.Context, session) error) error {
		if err := caller.Err(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(caller), timeout)
		defer cancel()
		defer context.AfterFunc(caller, func() { time.AfterFunc(stopGrace, cancel) })()
		return db.At(sql.LevelReadCommitted).Watched(timeout).Transact(ctx, func(tx Tx, q driver.Querier) error {
			if _, err := q.Exec(ctx, configure, strconv.FormatInt(timeout.Milliseconds(), 10)); err != nil {
				return err
			}
			db, err := db.Locate(ctx, tx, "outbox_buckets") // the service may have changed the connection's search_path
			if err != nil {
				return err
			}
			s := session{Querier: db.In(tx)}
			if s.migrated, err = upgrade.Applied(ctx, s); err != nil {
				return err
			}
			return do(ctx, s)
		})
	}}
}

// checkWritable fails on a read-only server, whose connections the pool then drops.
func (db database) checkWritable(ctx context.Context) error {
	return db.transact(ctx, func(ctx context.Context, s session) error {
		_, err := s.Exec(ctx, `DELETE FROM outbox WHERE false`)
		return err
	})
}

// A source holds the statements that publish one table.
type source struct {
	list, migratedList  string // "" lists nothing
	claim, read, remove string
	parks               bool // rejected events, and those that step aside, move to the dead letters
}

const (
	// All relays of a database must agree on the hash, so it must never change.
	hashColumn   = `hashtextextended(aggregatetype || '/' || aggregateid, 0)`
	entryColumns = `seq, ` + hashColumn + `, hashtextextended(topic, 0), octet_length(payload)`
	eventColumns = `seq, id::text, topic, aggregatetype, aggregateid, payload`
	rowColumns   = `seq, id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload, created_at`
	inBatch      = ` WHERE seq = ANY ($1::text::bigint[])`

	parkEvents = `WITH moved AS (DELETE FROM outbox` + inBatch + ` RETURNING ` + rowColumns + `)
		INSERT INTO outbox_dead_letters (` + rowColumns + `) SELECT * FROM moved`
	recordReason = `UPDATE outbox_dead_letters SET reason = $2 WHERE seq = $1 AND reason IS DISTINCT FROM $2`

	// The first dead letter of each aggregate is the only one worth sending while it is rejected.
	// The lists have no limit, because rejected rows stay and would hide the rows after them.
	// They take a further condition.
	listFirstDeadLetters = `SELECT DISTINCT ON (aggregatetype, aggregateid) ` + entryColumns + `
		FROM outbox_dead_letters d WHERE true %s ORDER BY aggregatetype, aggregateid, seq`
	listUnblockedDeadLetters = `SELECT ` + entryColumns + ` FROM outbox_dead_letters d
		WHERE (SELECT reason IS NULL FROM outbox_dead_letters WHERE (aggregatetype, aggregateid) = (d.aggregatetype, d.aggregateid)
			ORDER BY aggregatetype, aggregateid, seq LIMIT 1) %s
		ORDER BY seq`

	listPending = `SELECT ` + entryColumns + ` FROM outbox ORDER BY seq LIMIT 50000`
	listOthers  = `SELECT ` + entryColumns + ` FROM outbox WHERE ` + hashColumn + ` NOT IN (SELECT unnest($1::text::bigint[])) ORDER BY seq LIMIT 50000`
)

func pending() source {
	return source{
		list: listPending, migratedList: listPending,
		claim: `SELECT bucket FROM outbox_buckets WHERE bucket = ANY ($1::text::smallint[]) FOR UPDATE SKIP LOCKED`,
		// The first term runs once. EXISTS in the second would let the planner hash all dead letters for each batch.
		read: `SELECT ` + eventColumns + `, EXISTS (SELECT FROM outbox_dead_letters) AND (SELECT true FROM outbox_dead_letters
			WHERE (aggregatetype, aggregateid) = (o.aggregatetype, o.aggregateid) LIMIT 1) IS NOT NULL, false
			FROM outbox o` + inBatch + ` ORDER BY seq`,
		remove: `DELETE FROM outbox` + inBatch,
		parks:  true,
	}
}

// deadLetters claims with one advisory lock, so a slow retry holds no bucket. That is safe:
// while an aggregate has a dead letter, none of its events is published from the outbox.
func deadLetters(list, migratedList string) source {
	return source{
		list: list, migratedList: migratedList,
		claim: `SELECT unnest($1::text::smallint[])
			WHERE pg_try_advisory_xact_lock(` + lockClass + `, to_regclass('outbox_dead_letters')::oid::int)`,
		read:   `SELECT ` + eventColumns + `, false, reason IS NOT NULL FROM outbox_dead_letters` + inBatch + ` ORDER BY seq`,
		remove: `DELETE FROM outbox_dead_letters` + inBatch,
	}
}

func (s source) entries(ctx context.Context, db database, args ...any) (entries []entry, err error) {
	err = db.transact(ctx, func(ctx context.Context, in session) error {
		list := s.list
		if in.migrated {
			list = s.migratedList
		}
		if list == "" {
			return nil
		}
		var e entry
		columns := []any{&e.seq, &e.hash, &e.topic, &e.size}
		return in.Query(ctx, func(row driver.Row) error {
			err := row.Scan(columns...)
			entries = append(entries, e)
			return err
		}, list, args...)
	})
	return entries, err
}

func (s source) claimBuckets(ctx context.Context, q driver.Querier, batch []entry) (claimed [buckets]bool, err error) {
	var seen [buckets]bool
	var wanted []int64
	for _, e := range batch {
		if b := e.bucket(); !seen[b] {
			seen[b], wanted = true, append(wanted, b)
		}
	}
	err = q.Query(ctx, func(row driver.Row) error {
		var bucket int
		if err := row.Scan(&bucket); err != nil {
			return err
		}
		claimed[bucket] = true
		return nil
	}, s.claim, driver.Array(wanted))
	return claimed, err
}

// events reads the rows of a batch that still exist. It must be a later statement than the
// claim, to see what the previous holder of the claim removed.
func (s source) events(ctx context.Context, q driver.Querier, batch []entry) ([]event, error) {
	listed := make(map[int64]int, len(batch))
	for i, e := range batch {
		listed[e.seq] = i
	}
	var e event
	events, columns := make([]event, 0, len(batch)), []any{&e.seq, &e.ID, &e.Topic, &e.aggregateType, &e.Key, &e.Value, &e.parked, &e.dead}
	err := q.Query(ctx, func(row driver.Row) error {
		err := row.Scan(columns...)
		e.entry = batch[listed[e.seq]]
		events = append(events, e)
		return err
	}, s.read, driver.Array(seqsOf(batch)))
	return events, err
}

func (s source) record(ctx context.Context, q driver.Querier, out outcome) error {
	if len(out.acknowledged) > 0 {
		if _, err := q.Exec(ctx, s.remove, driver.Array(out.acknowledged)); err != nil {
			return fmt.Errorf("deleting published events: %w", err)
		}
	}
	if s.parks && len(out.parked) > 0 {
		if _, err := q.Exec(ctx, parkEvents, driver.Array(seqsOf(out.parked))); err != nil {
			return fmt.Errorf("moving dead letters: %w", err)
		}
	}
	return nil
}

// bury makes dead letters of events in outbox_dead_letters.
func bury(ctx context.Context, q driver.Querier, failures []failure) error {
	for _, f := range failures {
		if _, err := q.Exec(ctx, recordReason, f.seq, retry.Storable(f.err.Error())); err != nil {
			return fmt.Errorf("recording a dead letter: %w", err)
		}
	}
	return nil
}

func seqsOf(entries []entry) []int64 {
	seqs := make([]int64, len(entries))
	for i, e := range entries {
		seqs[i] = e.seq
	}
	return seqs
}
