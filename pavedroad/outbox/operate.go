package outbox

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// ErrRefused is wrapped by the error of a procedure that does not fit the database or has wrong
// arguments. The procedure has changed nothing, and would be refused again.
var ErrRefused = errors.New("refused")

func refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrRefused, fmt.Errorf(format, args...))
}

// A state is what the procedures know of an outbox. All of it is in PostgreSQL's catalog, so
// the procedures need no migration, every role can read it, and a standby has it.
type state struct {
	epoch            int64 // in which this database writes
	fence            int64 // the epoch for which writes are closed, or 0
	last             recovery
	schema, database string
	newest, highest  sql.NullInt64 // epochs of the rows, after readEpochs
	standby          bool
}

// A recovery is stored before its first step, and marked after its last, as the comment of outbox_buckets.
type recovery struct {
	Slot     string    `json:"slot,omitempty"`
	Since    time.Time `json:"since"`
	Epoch    int64     `json:"epoch,omitempty"`
	Timeline string    `json:"timeline,omitempty"` // of the server, which each promotion changes
	Pending  bool      `json:"pending"`
}

func (s state) closed() bool { return s.fence > 0 }

// readEpochs reads the whole table, and takes a lock for which a fence would wait.
// A correction has the epoch of an earlier event, so it does not count as the newest row.
func (s *state) readEpochs(ctx context.Context, q driver.Querier) error {
	return driver.QueryRow(ctx, q, []any{&s.newest, &s.highest}, `SELECT (SELECT writer_epoch FROM outbox WHERE aggregate_version >= 0 ORDER BY seq DESC LIMIT 1),
		greatest((SELECT max(writer_epoch) FROM outbox), (SELECT max(writer_epoch) FROM outbox_dead_letters))`)
}

const (
	commentPrefix = "pavedroad:recovery:1 " // the number is the version of the JSON behind it
	// The name of each of the two check constraints ends with its epoch.
	epochPrefix = "outbox_epoch_" // refuses the events of older epochs
	fencePrefix = "outbox_fence_" // refuses all events

	selectState = `SELECT relnamespace::regnamespace::text, current_database(), pg_is_in_recovery(), coalesce(obj_description(oid, 'pg_class'), ''),
		(SELECT coalesce(max(substring(conname, '^` + epochPrefix + `([0-9]+)$')::bigint), 1)` + ofOutbox + `),
		(SELECT coalesce(max(substring(conname, '^` + fencePrefix + `([0-9]+)$')::bigint), 0)` + ofOutbox + `) ` + ofBuckets
	ofOutbox = ` FROM pg_constraint WHERE conrelid = (SELECT oid FROM pg_class WHERE relname = 'outbox' AND relnamespace = c.relnamespace)`

	lockNotAvailable = "55P03"
)

func stateOf(ctx context.Context, q driver.Querier, schema string) (s state, err error) {
	var comment string
	err = driver.QueryRow(ctx, q, []any{&s.schema, &s.database, &s.standby, &comment, &s.epoch, &s.fence}, selectState, schema)
	if errors.Is(err, sql.ErrNoRows) {
		return s, refuse("the database has no outbox of pavedroad, or has one in several schemas; check the database's name and the schema")
	}
	if text, ours := strings.CutPrefix(comment, commentPrefix); ours && json.Unmarshal([]byte(text), &s.last) != nil {
		return s, fmt.Errorf("the comment of outbox_buckets records the last recovery, and is damaged: %s", comment)
	}
	return s, err
}

func (r recovery) store(ctx context.Context, q driver.Querier) error {
	text, err := json.Marshal(r) // has no quote: the name of a slot is checked
	if err == nil {
		_, err = q.Exec(ctx, `COMMENT ON TABLE outbox_buckets IS '`+commentPrefix+string(text)+`'`)
	}
	return err
}

// An operation runs do in a transaction that may last long.
type operation func(ctx context.Context, level sql.IsolationLevel, do func(driver.Querier, state) error) error

// The keepalives end the locks of an operator whose connection is cut.
const configureOperation = `SELECT set_config(name, value, true) FROM (VALUES ('statement_timeout', '0'), ('idle_in_transaction_session_timeout', '0'),
	('tcp_keepalives_idle', '15'), ('tcp_keepalives_interval', '5'), ('tcp_keepalives_count', '3')) AS s (name, value)`

func operationOn[Tx any](db driver.DB[Tx]) operation {
	return func(ctx context.Context, level sql.IsolationLevel, do func(driver.Querier, state) error) error {
		return db.At(level).Transact(ctx, func(tx Tx, q driver.Querier) error {
			if _, err := q.Exec(ctx, configureOperation); err != nil {
				return err
			}
			if err := limitWait(ctx, q, "3s"); err != nil { // writers queue behind a fence that waits
				return err
			}
			s, err := stateOf(ctx, q, db.Schema())
			if err != nil {
				return err
			}
			return do(db.InSchema(s.schema).In(tx), s)
		})
	}
}

// limitWait sets the transaction's lock_timeout, unless the connection has its own.
func limitWait(ctx context.Context, q driver.Querier, limit string) error {
	_, err := q.Exec(ctx, `SELECT set_config(name, $1, true) FROM pg_settings WHERE name = 'lock_timeout' AND reset_val = '0'`, limit)
	return err
}

// onPrimary refuses a standby.
func (run operation) onPrimary(ctx context.Context, level sql.IsolationLevel, do func(driver.Querier, state) error) error {
	return run(ctx, level, func(q driver.Querier, s state) error {
		if s.standby {
			return refuse("the server of database %s is a standby; connect to the primary, or promote the standby first", s.database)
		}
		return do(q, s)
	})
}

// alone also keeps other operators out until do returns.
func (run operation) alone(ctx context.Context, level sql.IsolationLevel, do func(driver.Querier, state) error) error {
	return run.onPrimary(ctx, level, func(q driver.Querier, s state) error {
		var free bool
		err := driver.QueryRow(ctx, q, []any{&free}, `SELECT pg_try_advisory_xact_lock(`+lockClass+`, to_regclass('outbox_buckets')::oid::int)`)
		if err != nil {
			return err
		} else if !free {
			return errors.New("another operator is recovering or republishing this outbox; wait until that run ends")
		}
		if s, err = stateOf(ctx, q, s.schema); err != nil { // as the last holder of the lock left it
			return err
		}
		return do(q, s)
	})
}

// failed gives an error of a procedure the package's name, and a way out if a lock was not granted.
func failed(err error) error {
	switch {
	case err == nil:
		return nil
	case driver.State(err) == lockNotAvailable:
		return fmt.Errorf("outbox: %w; end the transactions that pg_stat_activity shows as open for long, or set lock_timeout in the URL, and repeat", err)
	}
	return fmt.Errorf("outbox: %w", err)
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
