package library

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/internal/app/usage"
)

// A Snapshot is a service's outbox and idempotency keys at one moment. It runs one query at a time.
type Snapshot struct {
	Name   string   // has no credentials
	Topics []string // of the rows
	// KeepsRows is set if rows are known to stay after they are published, until they are pruned.
	KeepsRows bool
	// Deleted counts the events of which only the id is left, as a relay leaves it for a day.
	Deleted int
	// Unrecorded is set if a recent row shows a writer that records no ids.
	Unrecorded bool
	// Since is the time from which each event has its row or its id here; nil if none is known.
	Since   *time.Time
	HasKeys bool

	identity string // of the running server, the database and the table
	epoch    int64  // in which a recovery has opened writes; 0 without a failover, and behind a fence
	hasIDs   bool
	pool     *pgxpool.Pool
	tx       pgx.Tx
}

const (
	allRows = `(SELECT seq, id, topic, payload, created_at FROM outbox UNION ALL SELECT seq, id, topic, payload, created_at FROM outbox_dead_letters) e`
	idsOnly = `outbox_event_ids i WHERE NOT EXISTS (SELECT FROM ` + allRows + ` WHERE e.id = i.id)`

	readFacts = `SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), current_database(), to_regclass('outbox')::oid),
		(SELECT CASE WHEN bool_or(conname ~ '^outbox_fence_') THEN 0 ELSE coalesce(max(substring(conname, '^outbox_epoch_([0-9]+)$')::bigint), 0) END
			FROM pg_constraint WHERE conrelid = to_regclass('outbox')),
		to_regclass('outbox_event_ids') IS NOT NULL, to_regclass('idempotency_keys') IS NOT NULL,
		EXISTS (SELECT FROM pg_publication_tables WHERE to_regclass(format('%I.%I', schemaname, tablename)) = to_regclass('outbox') AND tablename = 'outbox'),
		EXISTS (SELECT FROM outbox WHERE seq = 1), (SELECT min(created_at) FROM outbox), ARRAY(SELECT DISTINCT topic FROM ` + allRows + ` ORDER BY 1)`
	// Ids are pruned after a day, in any order. An id has the time of its transaction's start, hence the margin.
	readIDFacts = `SELECT (SELECT count(*) FROM ` + idsOnly + `),
		(SELECT greatest(created_at, now() - interval '23 hours 55 minutes') FROM outbox_event_ids ORDER BY created_at LIMIT 1),
		EXISTS (SELECT FROM ` + allRows + ` WHERE created_at > now() - interval '23 hours' AND NOT EXISTS (SELECT FROM outbox_event_ids i WHERE i.id = e.id))`
)

// Snapshot begins a read-only transaction, also on a standby. The caller closes it.
func (d Database) Snapshot(ctx context.Context) (*Snapshot, error) {
	pool, err := d.open(ctx)
	if _, malformed := errors.AsType[*usage.Error](err); malformed {
		err = usage.Wrap(errors.New("an address is not the URL of a PostgreSQL database"), "want postgres://USER@HOST:5432/DATABASE, with special characters percent-encoded")
	}
	if err != nil {
		return nil, err
	}
	c := pool.Config().ConnConfig
	s := &Snapshot{Name: fmt.Sprintf("postgres://%s:%d/%s", c.Host, c.Port, c.Database), pool: pool}
	if s.tx, err = pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}); err == nil {
		err = s.inspect(ctx)
	}
	if err != nil {
		s.Close()
		return nil, s.failed(err)
	}
	return s, nil
}

func (s *Snapshot) inspect(ctx context.Context) error {
	var exists, isLibrary, streamed, hasFirstRow bool
	var oldestRow *time.Time
	if err := s.tx.QueryRow(ctx, `SELECT to_regclass('outbox') IS NOT NULL, to_regclass('outbox_dead_letters') IS NOT NULL`).Scan(&exists, &isLibrary); err != nil {
		return err
	} else if !exists {
		return usage.Errorf("check the database's name; for another schema, add ?search_path=SCHEMA to the URL", "the table outbox does not exist")
	} else if !isLibrary {
		return usage.Errorf(`compare two dumps instead, each from psql -At -c "SELECT payload FROM outbox"`, "the table outbox is not that of pavedroad")
	}
	err := s.tx.QueryRow(ctx, readFacts).Scan(&s.identity, &s.epoch, &s.hasIDs, &s.HasKeys, &streamed, &hasFirstRow, &oldestRow, &s.Topics)
	if err == nil && s.hasIDs {
		err = s.tx.QueryRow(ctx, readIDFacts).Scan(&s.Deleted, &s.Since, &s.Unrecorded)
	}
	switch s.KeepsRows = s.Deleted == 0 && (streamed || hasFirstRow || s.Since != nil); {
	case s.KeepsRows && hasFirstRow:
		s.Since = new(time.Time)
	case s.KeepsRows && oldestRow != nil && (s.Since == nil || oldestRow.Before(*s.Since)):
		s.Since = oldestRow
	}
	return err
}

// Same reports whether two snapshots are of one outbox, under whatever addresses, or of a new primary
// and its copy: each failover has an epoch of its own. Either may be nil.
func (s *Snapshot) Same(other *Snapshot) bool {
	return s != nil && other != nil && (s.identity == other.identity || s.epoch > 0 && s.epoch == other.epoch)
}

// Close ends the transaction.
func (s *Snapshot) Close() {
	if s.tx != nil {
		ctx, cancel := context.WithTimeout(context.Background(), connectTimeout)
		defer cancel()
		_ = s.tx.Rollback(ctx) // it has changed nothing
	}
	s.pool.Close()
}

func (s *Snapshot) failed(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read %s: %w", s.Name, err)
}

// each runs a query, and calls visit after each row was scanned into the targets.
func (s *Snapshot) each(ctx context.Context, query string, args, targets []any, visit func() error) error {
	rows, _ := s.tx.Query(ctx, query, args...) // the rows have the error
	_, err := pgx.ForEachRow(rows, targets, visit)
	return s.failed(err)
}

// Events visits the rows of some topics in order, with those that the relay has set aside.
func (s *Snapshot) Events(ctx context.Context, topics []string, visit func(seq int64, event []byte, created time.Time) error) error {
	var seq int64
	var event []byte
	var created time.Time
	return s.each(ctx, `SELECT seq, payload, created_at FROM `+allRows+` WHERE topic = ANY ($1::text[]) ORDER BY seq`, []any{topics},
		[]any{&seq, &event, &created}, func() error { return visit(seq, event, created) })
}

// DeletedEvents visits the events of which only the id is left, oldest first.
func (s *Snapshot) DeletedEvents(ctx context.Context, visit func(id string, created time.Time) error) error {
	if s.Deleted == 0 {
		return nil
	}
	var id string
	var created time.Time
	return s.each(ctx, `SELECT id::text, created_at FROM `+idsOnly+` ORDER BY created_at, id`, nil, []any{&id, &created}, func() error { return visit(id, created) })
}

// Knows tells for each id whether the event was written here, whether or not its row is left.
func (s *Snapshot) Knows(ctx context.Context, ids []string) ([]bool, error) {
	known, uuids := make([]bool, len(ids)), make([]string, len(ids))
	if !s.hasIDs || len(ids) == 0 {
		return known, nil
	}
	for i, id := range ids {
		var uuid pgtype.UUID
		_ = uuid.Scan(id) // anything else becomes the nil UUID, which no event has
		uuids[i] = pgtype.UUID{Bytes: uuid.Bytes, Valid: true}.String()
	}
	var n int
	err := s.each(ctx, `SELECT n FROM unnest($1::uuid[]) WITH ORDINALITY asked (id, n) JOIN outbox_event_ids USING (id)`, []any{uuids},
		[]any{&n}, func() error { known[n-1] = true; return nil })
	return known, err
}

// LookupBatch is a good number of ids or keys for one query.
const LookupBatch = 2000
