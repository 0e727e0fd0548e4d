package library

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/output/wrap"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

// Operations returns the stuck operations, or the settled ones.
func (d Database) Operations(ctx context.Context, settled bool) (list []idempotency.StuckOperation, err error) {
	read := idempotency.Stuck[pgx.Tx]
	if settled {
		read = idempotency.Settled[pgx.Tx]
	}
	err = d.withKeys(ctx, func(db pavedroad.DB[pgx.Tx]) error {
		list, err = read(ctx, db)
		return err
	})
	return list, err
}

// Resolve retries the one stuck operation that id matches, or settles it if there is a settlement.
// The tenant and the operation of id may be empty. A settled operation is read again,
// since an attempt may reach another recovery point until the settlement has its lock.
func (d Database) Resolve(ctx context.Context, id idempotency.OperationID, s *idempotency.Settlement) (o idempotency.StuckOperation, err error) {
	if s != nil && s.Check() != nil {
		return o, usage.Wrap(s.Check(), "see --reason, --by, --status and --body in evctl operations settle --help")
	}
	other := func(o idempotency.StuckOperation) bool {
		return o.Key != id.Key || cmp.Or(id.Tenant, o.Tenant) != o.Tenant || cmp.Or(id.Operation, o.Operation) != o.Operation
	}
	err = d.withKeys(ctx, func(db pavedroad.DB[pgx.Tx]) error {
		list, err := idempotency.Stuck(ctx, db)
		switch list = slices.DeleteFunc(list, other); {
		case err != nil:
			return err
		case len(list) == 0:
			return usage.Errorf("evctl operations ls lists the stuck operations, and ls --settled --format json the settled ones with their state",
				"no stuck operation has the key %q: it has finished or is settled, its first attempt is running, or an argument is wrong", id.Key)
		case len(list) > 1:
			return usage.Errorf("add --tenant and --operation, as evctl operations ls shows them", "%d stuck operations have the key %q", len(list), id.Key)
		}
		if o = list[0]; s == nil {
			return idempotency.Retry(ctx, db, o.OperationID)
		}
		if err := idempotency.Settle(ctx, db, o.OperationID, *s); err != nil {
			return err
		}
		list, err = idempotency.Settled(ctx, db)
		i := slices.IndexFunc(list, func(settled idempotency.StuckOperation) bool { return settled.OperationID == o.OperationID })
		if i < 0 {
			return errors.Join(errors.New("the operation is settled, but its state was not read; see evctl operations ls --settled --format json"), err)
		}
		o = list[i]
		return nil
	})
	return o, err
}

func (d Database) withKeys(ctx context.Context, do func(pavedroad.DB[pgx.Tx]) error) error {
	if d.URL == "" {
		return usage.Errorf("--database postgres://USER@HOST:5432/DATABASE", "--database is required")
	}
	pool, err := d.open(ctx)
	if err != nil {
		return err
	}
	defer pool.Close()
	var exists bool
	table := pgx.Identifier(slices.DeleteFunc([]string{d.Schema, "idempotency_keys"}, func(s string) bool { return s == "" })).Sanitize()
	if err = pool.QueryRow(ctx, `SELECT to_regclass($1) IS NOT NULL`, table).Scan(&exists); err == nil && !exists {
		return usage.Errorf("check the database's name, and --schema", "the database has no table %s", table)
	} else if err == nil {
		err = do(pavedroad.FromPGX(pool).InSchema(d.Schema))
	}
	if errors.Is(err, idempotency.ErrRefused) {
		return usage.Wrap(err, "")
	}
	return err
}

// WriteOperations prints a table, or JSON with the recovery state and the whole error.
func WriteOperations(w io.Writer, list []idempotency.StuckOperation, asJSON bool) error {
	if asJSON {
		text, err := json.Marshal(map[string]any{"operations": list})
		if err == nil {
			_, err = fmt.Fprintln(wrap.Raw(w), escape.JSON(string(text)))
		}
		return err
	}
	table := wrap.NewTable(w)
	for i, o := range list {
		state, since, last := "retrying", o.CreatedAt, "LAST ERROR"
		text, _, _ := strings.Cut(cmp.Or(o.LastError, "none recorded: the process stopped, or migration idempotency/0003 was missing"), "\n")
		if !o.SettledAt.IsZero() {
			state, since, last, text = "settled", o.SettledAt, "SETTLED BY", o.SettledBy+": "+o.SettledWhy
		} else if o.Queued {
			state = "queued"
		}
		version := "-"
		if o.Version > 0 {
			version = strconv.Itoa(o.Version)
		}
		if i == 0 {
			escape.Row(table, "KEY", "TENANT", "OPERATION", "VERSION", "STATE", "SINCE", "POINT", "ATTEMPTS", last)
		}
		escape.Row(table, o.Key, o.Tenant, o.Operation, version, state, since.Format(time.RFC3339), o.RecoveryPoint, o.Attempts, text)
	}
	return table.Flush()
}
