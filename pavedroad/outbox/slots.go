package outbox

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A slot is a replication slot of the server. The zero value is one that does not exist.
type slot struct {
	name      string
	database  string // empty for a physical slot
	reader    int    // the process that holds it, or 0
	status    string // wal_status
	retained  int64  // bytes
	confirmed string
}

const (
	selectSlots = `SELECT slot_name::text, coalesce(database, '')::text, coalesce(active_pid, 0), coalesce(wal_status, 'unused'),
		coalesce(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - restart_lsn, 0)::bigint,
		coalesce(confirmed_flush_lsn::text, '') FROM pg_replication_slots ORDER BY slot_name`
	isPublished = `EXISTS (SELECT FROM pg_publication_tables WHERE tablename = 'outbox' AND quote_ident(schemaname)::regnamespace = $1::text::regnamespace)`

	lost = "lost"
)

func slotsOf(ctx context.Context, q driver.Querier) (slots []slot, err error) {
	err = q.Query(ctx, func(row driver.Row) error {
		var s slot
		err := row.Scan(&s.name, &s.database, &s.reader, &s.status, &s.retained, &s.confirmed)
		slots = append(slots, s)
		return err
	}, selectSlots)
	return slots, err
}

// idleSlot returns the slot of a name, which must be of the database and without a reader.
func idleSlot(ctx context.Context, q driver.Querier, database, name string) (slot, error) {
	slots, err := slotsOf(ctx, q)
	i := slices.IndexFunc(slots, func(s slot) bool { return s.name == name })
	switch {
	case err != nil || i < 0:
		return slot{}, err
	case slots[i].database != database:
		return slot{}, refuse("slot %s is not a logical slot of database %s; check both names", name, database)
	case slots[i].reader != 0:
		return slot{}, fmt.Errorf("slot %s is active, in process %d of the server; stop its connector and repeat", name, slots[i].reader)
	}
	return slots[i], nil
}

func (s slot) usable() bool { return s.name != "" && s.status != lost }

// ensureSlot creates a slot, unless it is usable. Creation waits for the running transactions,
// so each row is either visible afterwards or in the slot. The transaction must not have written.
func ensureSlot(ctx context.Context, q driver.Querier, database, name string) (slot, error) {
	s, err := idleSlot(ctx, q, database, name)
	if err != nil || s.usable() {
		return s, err
	}
	if s.name != "" {
		_, err = q.Exec(ctx, `SELECT pg_drop_replication_slot($1)`, name)
	}
	if err == nil {
		err = limitWait(ctx, q, "30s") // no writer waits meanwhile
	}
	if err == nil {
		_, err = q.Exec(ctx, `SELECT pg_create_logical_replication_slot($1, 'pgoutput')`, name)
	}
	if err != nil {
		return s, fmt.Errorf("creating slot %s: %w", name, err)
	}
	return idleSlot(ctx, q, database, name)
}
