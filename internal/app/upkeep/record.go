package upkeep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
)

// recordPrefix begins the record at the end of the table's comment.
const recordPrefix = "pavedroad:recovery:1 "

// A record is the JSON in which outbox.Recover stores a recovery. Recover removes the keys seen and doubt,
// so a recovery by any release ends a doubt.
type record struct {
	// Recover's own keys. A record that a run makes pending has none, so the recovery asks for the slot
	// and the time: a run cannot tell when the connector first failed.
	Slot     string `json:"slot,omitempty"`
	Since    string `json:"since,omitempty"`
	Epoch    int64  `json:"epoch,omitempty"`
	Timeline string `json:"timeline,omitempty"`

	Pending bool     `json:"pending"`
	Seen    sighting `json:"seen,omitzero"`
	Doubt   doubt    `json:"doubt,omitzero"`
}

// A doubt is the cause of a pending recovery that an operator may end by a confirmation.
type doubt struct {
	ID    string `json:"id"`    // new for each doubt, so that a confirmation that stays in a cron job ends no later one
	Cause string `json:"cause"` // of the first change that nobody has confirmed
	Since string `json:"since"` // when a run saw that change
}

// readRecord also returns the service's own part of the comment.
func readRecord(ctx context.Context, tx pgx.Tx, oid uint32) (r record, remark string, err error) {
	var comment string
	err = tx.QueryRow(ctx, `SELECT coalesce(obj_description($1::oid, 'pg_class'), '')`, oid).Scan(&comment)
	remark, text, isRecorded := strings.Cut(comment, recordPrefix)
	if isRecorded && json.Unmarshal([]byte(text), &r) != nil {
		return r, "", fmt.Errorf("the record is damaged; the comment must end with the JSON after %q: %s", recordPrefix, comment)
	}
	return r, strings.TrimRight(remark, "\n"), err
}

var errRecordChanged = errors.New("the record has changed")

// replaceRecord reads the comment again under the lock of COMMENT, so a recovery that has just begun keeps its record.
func (t table) replaceRecord(ctx context.Context, tx pgx.Tx, old, next record) error {
	if _, err := tx.Exec(ctx, fmt.Sprintf(`LOCK TABLE ONLY %s IN SHARE UPDATE EXCLUSIVE MODE`, t)); err != nil {
		return err
	}
	current, remark, err := readRecord(ctx, tx, t.oid)
	if err != nil {
		return err
	}
	if current != old {
		return errRecordChanged
	}
	return writeRecord(ctx, tx, t.oid, remark, next)
}

// lastTrusted returns the sighting that keepTrusted has stored, if any.
func (t table) lastTrusted(ctx context.Context, tx pgx.Tx) (sighting, error) {
	var oid uint32
	if err := tx.QueryRow(ctx, selectNewest+` AND strpos(obj_description(inhrelid, 'pg_class'), $2::text) > 0`, t.oid, recordPrefix).Scan(&oid); err != nil {
		return sighting{}, err
	}
	r, _, err := readRecord(ctx, tx, oid)
	return r.Seen, err
}

const selectNewest = `SELECT coalesce(max(inhrelid), 0) FROM pg_inherits WHERE inhparent = $1::oid`

// keepTrusted copies a sighting to the comment of the newest partition, since a service's migration may replace the table's comment.
func (t table) keepTrusted(ctx context.Context, tx pgx.Tx, s sighting) error {
	var oid uint32
	if err := tx.QueryRow(ctx, selectNewest, t.oid).Scan(&oid); err != nil || oid == 0 {
		return err
	}
	r, remark, err := readRecord(ctx, tx, oid)
	if err != nil || r.Seen == s {
		return err
	}
	return writeRecord(ctx, tx, oid, remark, record{Seen: s})
}

func writeRecord(ctx context.Context, tx pgx.Tx, oid uint32, remark string, r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	var statement string
	err = tx.QueryRow(ctx, `SELECT format('COMMENT ON TABLE %s IS %L', $1::oid::regclass, concat_ws(E'\n', nullif($2::text, ''), $3::text))`,
		oid, remark, recordPrefix+string(text)).Scan(&statement)
	if err == nil {
		_, err = tx.Exec(ctx, statement)
	}
	return err
}
