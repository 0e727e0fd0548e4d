// Package interrupt lets package idempotencytest stop a handler at a chosen place.
package interrupt

import (
	"context"
	"errors"
)

// ErrInterrupted ends the attempt that a [Plan] stops.
var ErrInterrupted = errors.New("idempotencytest has interrupted the handler")

// A Plan travels in the context of one request.
type Plan struct {
	StopAt int      // the number of the place at which the attempt ends; 0 for none
	Places []string // the places that the handler has reached, such as `after step "debit"`
	Steps  []Step   // the steps that the handler has committed

	// Resume lets the resolver make one attempt, and returns an error unless the operation
	// finishes. The middleware sets Resume when it stops the handler.
	Resume func(context.Context) error
}

// A Step is a named step or call, in one version of an operation's handler.
type Step struct {
	Operation string
	Version   int
	Name      string
	IsCall    bool
}

type key struct{}

// With returns a context that carries the plan.
func With(ctx context.Context, plan *Plan) context.Context {
	return context.WithValue(ctx, key{}, plan)
}

// From returns the plan of a context, or nil.
func From(ctx context.Context) *Plan {
	plan, _ := ctx.Value(key{}).(*Plan)
	return plan
}
