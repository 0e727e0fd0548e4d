// Package handling tells the library's other parts about a consumer: which events it can place,
// and which one its handler works on.
package handling

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// maxName keeps an aggregate's type and id within what a PostgreSQL index accepts.
const maxName = 1024

// Placeable returns why a consumer would store an event as malformed, or nil.
func Placeable(aggregateType, aggregateID string, version, epoch int64) error {
	for _, name := range []string{aggregateType, aggregateID} {
		// JSON has U+FFFD in the place of any invalid byte, so different names would become one.
		if name == "" || len(name) > maxName || strings.ContainsAny(name, "\x00"+string(utf8.RuneError)) {
			return fmt.Errorf("aggregate_type and aggregate_id must have 1 to %d bytes of UTF-8, without NUL and U+FFFD", maxName)
		}
	}
	if version < 1 || epoch < 0 {
		return errors.New("aggregate_version and writer_epoch must be at least 1")
	}
	return nil
}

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
