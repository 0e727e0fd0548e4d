package idempotency

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/interrupt"
)

// reach marks a place at which a process may die. It returns an error only under package idempotencytest.
func (op *operation[Tx]) reach(place, name string) error {
	plan := interrupt.From(op.request.Context())
	if plan == nil {
		return nil
	}
	plan.Places = append(plan.Places, fmt.Sprintf("%s %q", place, name))
	if len(plan.Places) != plan.StopAt {
		return nil
	}
	plan.Resume = func(ctx context.Context) error { return op.m.resumeNow(ctx, op.scope) }
	return interrupt.ErrInterrupted
}

// reachEndOf is reach for the place after a step's commit.
func (op *operation[Tx]) reachEndOf(s step) error {
	if plan := interrupt.From(op.request.Context()); plan != nil {
		plan.Steps = append(plan.Steps, interrupt.Step{Operation: op.name, Version: max(op.steps.version, 1), Name: s.Name, IsCall: s.IsCall})
	}
	return op.reach("after step", s.Name)
}

// resumeNow makes one attempt as the resolver, and returns an error unless the operation finishes.
func (m *Middleware[Tx]) resumeNow(ctx context.Context, s scope) error {
	if m.options.Routes == nil {
		return errors.New("without Options.Routes, the resolver cannot resume an operation")
	}
	if err := m.resend(ctx, s, 0); err != nil {
		return err
	}
	unfinished, err := Stuck(ctx, pavedroad.DB[Tx](m.db))
	for _, o := range unfinished {
		if o.OperationID == (OperationID{s.tenant, s.endpoint, s.key}) {
			return fmt.Errorf("the resumed attempt leaves the operation unfinished: %s", o.LastError)
		}
	}
	return err
}
