package evidence

import "context"

type cappedKey struct{}

// CapAge returns a context in which no pass counts for longer than [DefaultAge], whatever its contract allows.
func CapAge(ctx context.Context) context.Context { return context.WithValue(ctx, cappedKey{}, true) }

// IsAgeCapped reports whether a context comes from [CapAge].
func IsAgeCapped(ctx context.Context) bool { return ctx.Value(cappedKey{}) != nil }
