package upkeep

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// A sighting is the evidence by which the next run recognises a slot, since PostgreSQL gives a slot no id.
// A field is empty if the server or the role's rights hide it.
type sighting struct {
	Slot string `json:"slot"`
	// Mark is the slot's stats_reset. A clean restart keeps it; a new slot, a standby and a crashed server have none.
	Mark string `json:"mark,omitempty"`
	// The process that reads the slot. Nobody else can drop a slot that is being read.
	Reader      int    `json:"reader,omitempty"`
	ReaderStart string `json:"reader_start,omitempty"`

	System        string `json:"system,omitempty"`
	Timeline      string `json:"timeline,omitempty"`
	ServerReset   string `json:"server_reset,omitempty"` // of the server's statistics, which a crash clears
	HasStatistics bool   `json:"statistics,omitempty"`
	// A slot's counters only grow. They are left out beside a mark, so that the record seldom changes.
	Transactions int64 `json:"transactions,omitempty"`
	Bytes        int64 `json:"bytes,omitempty"`
}

// difference says why the slot may not be the one of an earlier sighting, or returns "".
func (s sighting) difference(last sighting) string {
	changed := func(before, now string) bool { return before != "" && before != now }
	hasSameMark := s.Mark != "" && s.Mark == last.Mark
	hasSameReader := s.ReaderStart != "" && s.ReaderStart == last.ReaderStart && s.Reader == last.Reader
	switch {
	case s.Slot != last.Slot:
		return "the last run saw slot " + last.Slot
	case hasSameMark, hasSameReader:
		return ""
	case changed(last.System, s.System):
		return "the database has moved to another cluster"
	case changed(last.Timeline, s.Timeline):
		return "the server was promoted or restored"
	case changed(last.ServerReset, s.ServerReset):
		return "the server's statistics were cleared, as by a crash"
	case !s.HasStatistics && last.Reader != 0:
		return "its reader has changed, and the server shows no statistics of slots"
	case s.Mark != "":
		return "the slot's statistics were reset, and its reader has changed"
	case last.Mark != "", s.Transactions < last.Transactions, s.Bytes < last.Bytes:
		return "its statistics are those of a new slot"
	}
	return ""
}

const (
	selectReader = `SELECT coalesce(active_pid, 0), coalesce((SELECT backend_start::text FROM pg_stat_activity WHERE pid = active_pid), '')
		FROM pg_replication_slots WHERE slot_name = $1::text AND database = current_database() AND wal_status IS DISTINCT FROM 'lost'`
	// Only PostgreSQL 14 and later have this view.
	selectStatistics = `SELECT true, coalesce(stats_reset::text, ''), total_txns, total_bytes FROM pg_stat_replication_slots WHERE slot_name = $1::text`

	markFunction = "pg_stat_reset_replication_slot"
)

// sight returns nil if the slot is missing or lost.
func (j job) sight(ctx context.Context, tx pgx.Tx) (*sighting, error) {
	s := &sighting{Slot: j.Slot}
	err := tx.QueryRow(ctx, selectReader, j.Slot).Scan(&s.Reader, &s.ReaderStart)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	for query, field := range map[string]*string{
		`SELECT system_identifier::text FROM pg_control_system()`:      &s.System,
		`SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)`:        &s.Timeline,
		`SELECT coalesce(stats_reset::text, '') FROM pg_stat_archiver`: &s.ServerReset,
	} {
		if err == nil {
			err = queryIfOffered(ctx, tx, []any{field}, query)
		}
	}
	if err != nil {
		return nil, err
	}
	return s, s.readStatistics(ctx, tx)
}

func (s *sighting) readStatistics(ctx context.Context, tx pgx.Tx) error {
	// The statistics of PostgreSQL 14 may be half a second old, and so describe the slot before this one.
	const refresh = `SELECT pg_stat_clear_snapshot(), pg_sleep(CASE current_setting('server_version_num')::int / 10000 WHEN 14 THEN 0.6 ELSE 0 END)`
	if _, err := tx.Exec(ctx, refresh); err != nil {
		return err
	}
	err := queryIfOffered(ctx, tx, []any{&s.HasStatistics, &s.Mark, &s.Transactions, &s.Bytes}, selectStatistics, s.Slot)
	if s.Mark != "" {
		s.Transactions, s.Bytes = 0, 0
	}
	return err
}

// mark resets the statistics of a slot that has no mark. If that cannot be done, mark returns advice.
func (j job) mark(ctx context.Context, tx pgx.Tx, s *sighting) (advice string, err error) {
	if s.Mark != "" {
		return "", nil
	}
	const risk = "a slot that is created again between two runs may go unnoticed; "
	var allowed *bool
	var role string
	err = tx.QueryRow(ctx, `SELECT has_function_privilege(to_regprocedure('`+markFunction+`(text)'), 'EXECUTE'), quote_ident(current_user)`).Scan(&allowed, &role)
	switch {
	case err != nil:
		return "", err
	case allowed == nil, !s.HasStatistics:
		return "each restart of the connector needs a confirmation, unless the role can read pg_stat_replication_slots of PostgreSQL 14 or later", nil
	case !*allowed:
		return risk + "run as a superuser in this database: GRANT EXECUTE ON FUNCTION " + markFunction + "(text) TO " + role + ";", nil
	case j.DryRun:
		return "", nil
	}
	if _, err := tx.Exec(ctx, `SELECT `+markFunction+`($1::text)`, s.Slot); err != nil {
		return "", err
	}
	if err := s.readStatistics(ctx, tx); err != nil || s.Mark != "" {
		return "", err
	}
	return risk + "the slot has no statistics to mark until its connector runs", nil
}

// queryIfOffered leaves the columns alone if the server lacks a function or a view, or denies it to the role.
func queryIfOffered(ctx context.Context, tx pgx.Tx, columns []any, query string, args ...any) error {
	err := pgx.BeginFunc(ctx, tx, func(savepoint pgx.Tx) error { return savepoint.QueryRow(ctx, query, args...).Scan(columns...) })
	// Managed servers refuse with various codes, so only the classes of passing faults count as errors.
	const connection, resources, intervention = "08", "53", "57"
	if server, ok := errors.AsType[*pgconn.PgError](err); ok && !slices.Contains([]string{connection, resources, intervention}, server.Code[:2]) {
		return nil
	}
	return err
}
