package envelope_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
)

// A laggingRegistry finds no schema at its first requests.
type laggingRegistry struct {
	*memoryRegistry
	misses int
	err    error
}

func (r *laggingRegistry) Called(ctx context.Context, name wire.Name) ([]*evctl.Schema, error) {
	if r.misses--; r.misses >= 0 {
		return nil, r.err
	}
	return r.memoryRegistry.Called(ctx, name)
}

func TestLaggingReplicaIsAskedOnceMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			misses int
			err    error
			want   string
		}{{1, nil, "valid"}, {1, evctl.ErrNotFound, "valid"}, {2, nil, "refused"}} {
			registry := &laggingRegistry{producerRegistry(), c.misses, c.err}
			newProducer(t, producerBundle(t).WithRegistry(registry), nil).want(t, c.want, "orders", prefix(1)+"\x02a")
		}
	})
}
