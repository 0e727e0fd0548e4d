package outbox

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	insertRow = `INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`
	// PostgreSQL commits the transactions that notify one at a time, so only the writer that gets
	// the advisory lock notifies. The relay finds the rows of the others by polling after it wakes.
	notify = `SELECT CASE WHEN pg_try_advisory_xact_lock(` + lockClass + `, to_regclass('outbox')::oid::int) THEN pg_notify('` + channel + `', '') END`

	insertEvent = `WITH inserted AS (` + insertRow + `) ` + notify
	// The statement has no row if the id is known with another position or content ($9). The epoch
	// is no part of either, since a failover may publish an event again in the next one.
	insertEventAndID = `WITH inserted AS (` + insertRow + `), claimed AS (
		INSERT INTO outbox_event_ids AS known (id, position_hash) VALUES ($1, hashtextextended($9::text || length($3) || ' ' || $3 || $4, $5))
		ON CONFLICT (id) DO UPDATE SET created_at = now() WHERE known.position_hash = excluded.position_hash RETURNING id) ` + notify + ` FROM claimed`

	selectAccess = `SELECT relnamespace::regnamespace::text, current_setting('role'),
		has_schema_privilege(relnamespace, 'USAGE') AND EXISTS (SELECT FROM pg_class
			WHERE relname = 'outbox' AND relnamespace = c.relnamespace AND has_any_column_privilege(oid, 'INSERT')),
		EXISTS (SELECT FROM pg_class WHERE relname = 'outbox_event_ids' AND relnamespace = c.relnamespace
			AND has_table_privilege(oid, 'SELECT') AND has_table_privilege(oid, 'INSERT') AND has_table_privilege(oid, 'UPDATE')) ` + ofBuckets
	// The schema is the one of $1, or that which [driver.DB.Locate] would find: a service may have an outbox of its own.
	ofBuckets = `FROM pg_class c WHERE relname = 'outbox_buckets' AND CASE WHEN $1::text <> '' THEN relnamespace = to_regnamespace(nullif($1, ''))
			ELSE pg_table_is_visible(oid) OR NOT EXISTS (SELECT FROM pg_class WHERE relname = 'outbox_buckets' AND oid <> c.oid) END`
)

// An access is how a transaction of the service, whose search_path and role may be any, reaches the tables.
type access struct {
	schema, role string
	events, ids  bool // the role may write outbox, and outbox_event_ids
}

func (o *Outbox[Tx]) accessOf(ctx context.Context, q driver.Querier) (access, error) {
	a := access{schema: o.db.Schema(), events: true}
	err := driver.QueryRow(ctx, q, []any{&a.schema, &a.role, &a.events, &a.ids}, selectAccess, a.schema)
	if errors.Is(err, sql.ErrNoRows) {
		return a, nil // the next statement names what is missing
	}
	return a, err
}

// contentOf hashes the type and the payload, whatever its white space.
func contentOf(e *envelope.Envelope) string {
	payload, _ := json.Marshal(e.Payload) // the validator has marshalled it before
	return fmt.Sprintf("%x", sha256.Sum256(append([]byte(e.EventType+"\x00"), payload...)))
}

// write stores an event. If the service has set a role that cannot, the connection's own role does.
func (o *Outbox[Tx]) write(ctx context.Context, tx Tx, topic string, e *envelope.Envelope, version int64, value []byte) (err error) {
	t := o.db.In(tx)
	a, err := o.accessOf(ctx, t)
	if role := a.role; err == nil && !a.events && role != "none" {
		if _, err = t.Exec(ctx, `SET LOCAL role TO DEFAULT`); err == nil {
			a, err = o.accessOf(ctx, t)
		}
		defer func() {
			if err == nil {
				_, err = t.Exec(ctx, `SELECT set_config('role', $1, true)`, role)
			}
		}()
	}
	if err != nil {
		return err
	}
	q, statement := o.db.InSchema(a.schema).In(tx), insertEventAndID
	args := []any{e.EventID, topic, e.AggregateType, e.AggregateID, version, e.WriterEpoch, e.EventType, string(value)}
	if a.ids {
		args = append(args, contentOf(e))
	} else {
		statement = insertEvent
		o.waiting.Report(ctx)
	}
	n, err := q.Exec(ctx, statement, args...)
	if err == nil && n == 0 {
		return fmt.Errorf("the event id %s belongs to another aggregate, version, type or payload; clear EventID in an envelope that is copied or used again", e.EventID)
	}
	return err
}
