// Package handling tells the library's parts which event a consumer's handler works on.
package handling

import (
	"context"
	"strings"
)

// An Event is an event as one consumer handles it.
type Event struct {
	Consumer, ID, AggregateType, AggregateID string
	Version                                  int64
}

type key struct{}

// With returns the context of an event's handler.
func With(ctx context.Context, e Event) context.Context { return context.WithValue(ctx, key{}, e) }

// From returns the event of a handler's context.
func From(ctx context.Context) (Event, bool) {
	e, ok := ctx.Value(key{}).(Event)
	return e, ok
}

// StartsKey reports whether an idempotency key starts with the id of the event being handled.
// The time in such a key is that of the event, and not of the key's first use.
func StartsKey(ctx context.Context, key string) bool {
	e, ok := From(ctx)
	return ok && len(key) >= len(e.ID) && strings.EqualFold(key[:len(e.ID)], e.ID)
}
