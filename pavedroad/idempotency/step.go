package idempotency

import (
	"context"
	"fmt"
	"reflect"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// Step runs do in a transaction, and commits its writes once, together with its result. A resumed
// attempt gets the stored result, and do does not run. Every attempt must reach the same steps in
// the same order, and each step of an operation needs a name of its own.
//
// The result is stored as JSON, and every attempt gets it as decoded. A type with an unexported
// field, an interface or a function is refused before do runs, unless the type marshals itself.
// A result of type any must be nil. What do writes to an outer variable is lost in a resumed attempt.
//
// A stored result fails the attempt if the type has since lost or gained a field. To add a field, declare its
// value for earlier results with a tag such as `idempotency:"default=0"`. The default is JSON, or the text of
// a string. To change the steps themselves, use [Middleware.Version].
//
// An error of do rolls the step back, and no further step runs. If it is the first step, the handler
// may refuse the request. After a later step has failed, the client gets 503 whatever the handler
// answers, and the operation stays unfinished. So a later step reports a refusal in its result.
//
// The client also gets 503, and the operation stays unfinished, if one of these happens after a commit:
//
//   - The handler does not reach the steps of an earlier attempt, under their names and in their order.
//   - The handler answers with a status that is never stored, such as 400 or 404.
//   - A step returns a result after a failed statement. To report a violated constraint, use ON CONFLICT
//     or a savepoint.
//   - Two steps run at the same time, or have one name. In a loop, add the item's id to the name.
//   - The handler uses [Middleware.Tx] between steps, or refuses after a write outside a step.
//
// A result that comes back from JSON as another value fails its step, so return a plain struct rather
// than a vendor's type. A Step costs one commit, and a [Call] two. Each commit stores all results so
// far, so keep results small, and an operation below 100 steps.
func Step[Tx, Result any](ctx context.Context, m *Middleware[Tx], name string, do func(ctx context.Context, tx Tx) (Result, error)) (Result, error) {
	return runStep(ctx, m, step{Name: name}, func(op *operation[Tx]) (none Result, err error) {
		if op.err = op.lend(ctx); op.err != nil {
			return none, op.err
		}
		op.mu.Unlock() // do may call Tx
		defer op.mu.Lock()
		return do(ctx, op.tx)
	})
}

// Call is a [Step] that calls another service, with no transaction open. The call repeats in each
// attempt until its result is stored, always with the same key: the [DerivedKey] of its name.
//
// Return each definite answer as the result, also a decline. An error means that the outcome is
// unknown: no further step runs, and the client gets 503 whatever the handler answers.
func Call[Tx, Result any](ctx context.Context, m *Middleware[Tx], name string, call func(ctx context.Context, key string) (Result, error)) (Result, error) {
	started := step{Name: name, IsCall: true}
	return runStep(ctx, m, started, func(op *operation[Tx]) (none Result, err error) {
		// With the start on record, no later attempt can finish without the call's result.
		if op.err = op.commitStep(ctx, started); op.err != nil {
			return none, op.err
		}
		if op.err = op.reach("before call", name); op.err != nil {
			return none, op.err
		}
		op.mu.Unlock()
		defer op.mu.Lock()
		return call(ctx, op.derive(name))
	})
}

func runStep[Tx, Result any](ctx context.Context, m *Middleware[Tx], s step, do func(*operation[Tx]) (Result, error)) (Result, error) {
	var none Result
	op, err := m.lockOperation(ctx)
	if err != nil {
		return none, err
	}
	defer op.mu.Unlock()
	if err := checkResultType(reflect.TypeFor[Result]()); err != nil {
		return none, op.failResult(s, err)
	}
	if s, op.err = op.enterStep(s); op.err != nil {
		return none, op.err
	}
	if s.Result == nil {
		if s, err = perform(ctx, op, s, do); err != nil {
			return none, err
		}
	}
	result, err := restoreResult[Result](s)
	if err != nil {
		return none, op.failResult(s, err)
	}
	op.steps.leave()
	return result, nil
}

// perform runs a step that has no result yet, and returns the step as it is committed.
func perform[Tx, Result any](ctx context.Context, op *operation[Tx], s step, do func(*operation[Tx]) (Result, error)) (step, error) {
	result, err := do(op)
	if err != nil {
		op.steps.failure = fmt.Errorf("step %q: %w", s.Name, err)
		return s, err
	}
	if op.err == nil && s.IsCall {
		op.err = op.reach("before storing the result of call", s.Name)
	}
	if op.err != nil {
		return s, op.err
	}
	if s.Result, err = encodeResult(result); err != nil {
		return s, op.failResult(s, err)
	}
	s.Omitted = omittedFields(reflect.TypeFor[Result](), s.Result)
	if op.err = op.commitStep(ctx, s); op.err == nil {
		op.err = op.reachEndOf(s)
	}
	return s, op.err
}

// enterStep returns a step as it is stored. A step that is to run has no result.
func (op *operation[Tx]) enterStep(s step) (step, error) {
	if op.lent && op.steps.running == nil {
		return s, misuse("it uses Tx before step %q, so a resumed attempt would repeat that work; move it into a step", s.Name)
	}
	if op.point != "" && !op.steps.inUse() { // Checkpoint has left the point, before the handler moved to steps
		op.steps.stored = []step{{Name: op.point, Result: op.state}}
	}
	return op.steps.enter(s)
}

func (op *operation[Tx]) commitStep(ctx context.Context, s step) error {
	steps := op.steps.with(s)
	err := op.checkpoint(ctx, s.Name, op.steps.state(steps))
	if driver.State(err) == transactionAborted {
		return misuse("step %q returns a result after a failed statement; use ON CONFLICT, or run the statement in a savepoint: %w", s.Name, err)
	}
	if err != nil {
		return err
	}
	op.steps.stored = steps
	return nil
}

func (op *operation[Tx]) failResult(s step, err error) error {
	op.err = misuse("the result of step %q: %w", s.Name, err)
	return op.err
}
