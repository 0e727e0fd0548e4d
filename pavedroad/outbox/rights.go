package outbox

import (
	"context"
	"fmt"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const insufficientPrivilege = "42501"

// try runs a statement that the server may refuse, and leaves the transaction usable.
func try(ctx context.Context, q driver.Querier, into any, statement string) (refusal, err error) {
	if _, err := q.Exec(ctx, `SAVEPOINT try`); err != nil {
		return nil, err
	}
	refusal = driver.QueryRow(ctx, q, []any{into}, statement)
	_, err = q.Exec(ctx, `ROLLBACK TO try`)
	return refusal, err
}

func (s state) checkOwner(ctx context.Context, q driver.Querier) error {
	var owns bool
	err := driver.QueryRow(ctx, q, []any{&owns},
		`SELECT bool_and(pg_has_role(relowner, 'USAGE')) FROM pg_class WHERE oid IN (to_regclass('outbox'), to_regclass('`+s.anchor+`'))`)
	if err == nil && !owns {
		return refuse("a recovery needs the owner of the tables; repeat it with that role")
	}
	return err
}

// checkSlotRight asks the server, since managed services grant the right in ways of their own.
// The server checks the right first, and then refuses the empty name.
func checkSlotRight(ctx context.Context, q driver.Querier) error {
	refusal, err := try(ctx, q, new(string), `SELECT pg_create_logical_replication_slot('', 'pgoutput')::text`)
	if driver.State(refusal) == insufficientPrivilege {
		return fmt.Errorf("%w: the role may not create a slot: %w", ErrRefused, refusal)
	}
	return err
}
