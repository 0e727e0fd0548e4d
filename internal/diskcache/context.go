package diskcache

import "context"

type contextKey struct{}

// NewContext returns a context that carries a cache, for released functions that have
// no parameter for one.
func NewContext(ctx context.Context, c *Cache) context.Context {
	return context.WithValue(ctx, contextKey{}, c)
}

// FromContext returns the cache that a context carries, or nil.
func FromContext(ctx context.Context) *Cache {
	c, _ := ctx.Value(contextKey{}).(*Cache)
	return c
}
