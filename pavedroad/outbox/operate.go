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
	layout
	lacking          string // the columns of the outbox router that the table lacks
	remark           string // the service's own part of the anchor's comment
	epoch            int64  // in which this database writes
	fence            int64  // the epoch for which writes are closed, or 0
	last             recovery
	schema, database string
	newest, highest  sql.NullInt64 // epochs of the rows, after readEpochs
	standby          bool
}

// A recovery is stored before its first step, and marked after its last, at the end of the comment of the layout's anchor.
type recovery struct {
	Slot     string    `json:"slot,omitempty"`
	Since    time.Time `json:"since"`
	Epoch    int64     `json:"epoch,omitempty"`
	Timeline string    `json:"timeline,omitempty"` // of the server, which each promotion changes; empty if it cannot be read
	Pending  bool      `json:"pending"`
}

func (s state) closed() bool { return s.fence > 0 }

// readEpochs reads the whole table, and takes a lock for which a fence would wait.
func (s *state) readEpochs(ctx context.Context, q driver.Querier) error {
	return driver.QueryRow(ctx, q, []any{&s.newest, &s.highest}, s.selectEpochs)
}

const (
	commentPrefix = "pavedroad:recovery:1 " // the number is the version of the JSON behind it
	// The name of each of the two check constraints ends with its epoch.
	epochPrefix = "outbox_epoch_" // refuses the events of older epochs
	fencePrefix = "outbox_fence_" // refuses all events

	selectState = `SELECT relnamespace::regnamespace::text, current_database(), pg_is_in_recovery(), coalesce(obj_description(oid, 'pg_class'), ''),
		(SELECT coalesce(max(substring(conname, '^` + epochPrefix + `([0-9]+)$')::bigint), 1)` + ofOutbox + `),
		(SELECT coalesce(max(substring(conname, '^` + fencePrefix + `([0-9]+)$')::bigint), 0)` + ofOutbox + `), `
	// A service's own relay may have a table outbox_buckets too.
	ofLibrary = `'' ` + ofBuckets + ` AND EXISTS (SELECT FROM pg_class WHERE relname = 'outbox_dead_letters' AND relnamespace = c.relnamespace)`
	ofRouter  = `array_to_string(ARRAY(SELECT unnest('{id,created_at,aggregatetype,aggregateid,payload}'::name[])
			EXCEPT SELECT attname FROM pg_attribute WHERE attrelid = c.oid ORDER BY 1), ', ')
		FROM pg_class c WHERE relname = 'outbox' AND relkind IN ('r', 'p') AND CASE WHEN $1::text <> '' THEN relnamespace = to_regnamespace(nullif($1, ''))
			ELSE pg_table_is_visible(oid) OR NOT EXISTS (SELECT FROM pg_class WHERE relname = 'outbox' AND oid <> c.oid) END`
	ofOutbox = ` FROM pg_constraint WHERE conrelid = (SELECT oid FROM pg_class WHERE relname = 'outbox' AND relnamespace = c.relnamespace)`

	lockNotAvailable = "55P03"
)

var errNoOutbox = errors.New("the database has no outbox, or has one in several schemas; check the database's name and the schema")

func stateOf(ctx context.Context, q driver.Querier, schema string) (s state, err error) {
	var comment string
	columns := []any{&s.schema, &s.database, &s.standby, &comment, &s.epoch, &s.fence, &s.lacking}
	s.layout = libraryLayout()
	err = driver.QueryRow(ctx, q, columns, selectState+ofLibrary, schema)
	if errors.Is(err, sql.ErrNoRows) {
		s.layout = routerLayout()
		err = driver.QueryRow(ctx, q, columns, selectState+ofRouter, schema)
	}
	if errors.Is(err, sql.ErrNoRows) {
		return s, refuse("%w", errNoOutbox)
	}
	remark, text, recorded := strings.Cut(comment, commentPrefix)
	if recorded && json.Unmarshal([]byte(text), &s.last) != nil {
		return s, fmt.Errorf("the comment of %s records the last recovery, and is damaged: %s", s.anchor, comment)
	}
	if !s.isLibrary { // earlier releases expect the record at the start
		s.remark = strings.TrimSpace(remark)
	}
	return s, err
}

// store passes the comment as a setting, since COMMENT takes no parameter.
func (r recovery) store(ctx context.Context, q driver.Querier, s state) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	comment := strings.TrimSpace(s.remark + "\n" + commentPrefix + string(text))
	_, err = q.Exec(ctx, `SELECT set_config('pavedroad.comment', format('COMMENT ON TABLE %s IS %L', to_regclass('`+s.anchor+`'), $1::text), true)`, comment)
	if err == nil {
		_, err = q.Exec(ctx, `DO $$ BEGIN EXECUTE current_setting('pavedroad.comment'); END $$`)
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
		if s.lacking != "" {
			return refuse("the table outbox of database %s lacks these columns of Debezium's outbox router: %s", s.database, s.lacking)
		}
		return do(q, s)
	})
}

// alone also keeps other operators out until do returns.
func (run operation) alone(ctx context.Context, level sql.IsolationLevel, do func(driver.Querier, state) error) error {
	return run.onPrimary(ctx, level, func(q driver.Querier, s state) error {
		var free bool
		err := driver.QueryRow(ctx, q, []any{&free}, `SELECT pg_try_advisory_xact_lock(`+lockClass+`, to_regclass('`+s.anchor+`')::oid::int)`)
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
