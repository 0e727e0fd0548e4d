package idempotency

import (
	"context"
	"sync/atomic"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	sessionColumns = `(pg_identify_object('pg_class'::regclass, tableoid, 0)).schema, current_setting('role')`
	// Roles below 16384 are built in.
	hasOtherRoles = `SELECT EXISTS (SELECT FROM pg_roles WHERE oid >= 16384 AND rolname <> current_user AND pg_has_role(session_user, oid, 'MEMBER'))`
	swapRole      = `SELECT current_setting('role'), set_config('role', $1, true)`
)

// A session is how a transaction reached the record before the handler ran. The handler may
// then set another search_path or role, as for a tenant's schema or row security.
type session struct {
	schema, role  string
	mayChangeRole bool // if not, a round trip is saved
}

func (s *session) columns() []any { return []any{&s.schema, &s.role} }

// A home is the schema of all records that a middleware has inserted.
type home struct{ name atomic.Pointer[string] }

// schema is "" before the first record, and once there are two schemas.
func (h *home) schema() string {
	if name := h.name.Load(); name != nil {
		return *name
	}
	return ""
}

func (h *home) note(schema string) {
	if h.schema() != schema && !h.name.CompareAndSwap(nil, new(schema)) && h.schema() != schema {
		h.name.Store(new(""))
	}
}

// execAsBegun runs a statement on the record, whatever the handler has set. The handler's role
// stays in force for its deferred triggers.
func (op *operation[Tx]) execAsBegun(ctx context.Context, statement string, args []any) (int64, error) {
	q, handlers := op.m.db.InSchema(op.session.schema).In(op.tx), op.session.role
	if op.lent && op.session.mayChangeRole {
		if err := driver.QueryRow(ctx, q, []any{&handlers, new(string)}, swapRole, op.session.role); err != nil {
			return 0, err
		}
	}
	updated, err := q.Exec(ctx, statement, args...)
	if err == nil && handlers != op.session.role {
		_, err = q.Exec(ctx, swapRole, handlers)
	}
	return updated, err
}
