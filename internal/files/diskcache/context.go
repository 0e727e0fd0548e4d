package diskcache

import "context"

type contextKey struct{}

type contextValue struct {
	cache *Cache
	build string
}

// NewContext returns a context that carries a cache and the name of the program's build,
// for released functions that have no parameters for them.
func NewContext(ctx context.Context, c *Cache, build string) context.Context {
	return context.WithValue(ctx, contextKey{}, contextValue{c, build})
}

// FromContext returns what [NewContext] stored, or a nil cache.
func FromContext(ctx context.Context) (c *Cache, build string) {
	v, _ := ctx.Value(contextKey{}).(contextValue)
	return v.cache, v.build
}
