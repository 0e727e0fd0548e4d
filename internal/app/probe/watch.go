package probe

import (
	"context"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"

	engine "github.com/evctl/evctl/internal/rfc/probe"
)

// A watch is a read-only transaction in which each statement has a new snapshot.
type watch struct {
	tx     pgx.Tx
	tables []string
	query  string
	binary *regexp.Regexp // a bytea in JSON
}

// newRows selects the rows of a table whose transaction began to write after the watch began: age counts
// from its first call in a transaction. The savepoints of a transaction share its commit time, if that is tracked.
const newRows = `SELECT %d, coalesce(CASE WHEN current_setting('track_commit_timestamp')::bool THEN pg_xact_commit_timestamp(t.xmin)::text END, t.xmin::text),
	to_jsonb(t.*)::text FROM %s t WHERE age(t.xmin) <= 0`

func (d *database) watch(ctx context.Context, tables []string) (_ engine.Watch, err error) {
	w := &watch{tables: tables, binary: regexp.MustCompile(`\\\\x[0-9a-f]+`)}
	if w.tx, err = d.begin(ctx, pgx.ReadCommitted); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			w.Close(ctx)
		}
	}()
	var selects []string
	for i, table := range tables {
		var quoted *string
		if err := w.tx.QueryRow(ctx, `SELECT coalesce(to_regclass($1), to_regclass(quote_ident($1)))::text, age('3'::xid)`, table).Scan(&quoted, nil); err != nil {
			return nil, err
		} else if quoted == nil {
			return nil, fmt.Errorf("table %s does not exist", table)
		}
		selects = append(selects, fmt.Sprintf(newRows, i, *quoted))
	}
	w.query = strings.Join(selects, " UNION ALL ") + " ORDER BY 1, 2, 3"
	return w, nil
}

func (w *watch) Rows(ctx context.Context) ([]engine.Row, error) {
	rows, _ := w.tx.Query(ctx, w.query) // the rows hold the error
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (r engine.Row, err error) {
		var table int
		err = row.Scan(&table, &r.Commit, &r.Text)
		r.Table, r.Text = w.tables[table], w.binary.ReplaceAllStringFunc(r.Text, func(value string) string {
			plain, _ := hex.DecodeString(value[3:]) // the pattern admits only hexadecimal digits
			return string(plain)
		})
		return r, err
	})
}

func (w *watch) Close(ctx context.Context) { w.tx.Conn().Close(ctx) }
