package franz

import "context"

// Without a limit, slow calls on many partitions take every connection of the service's pool.
const defaultWorkers = 4

// workers limit the calls in progress. Partitions take turns for each call.
type workers chan struct{}

func newWorkers(limit int) workers {
	if limit <= 0 {
		limit = defaultWorkers
	}
	return make(workers, limit)
}

// do waits for a worker and makes the call, unless ctx has ended by then.
func (w workers) do(ctx context.Context, call func() error) error {
	select {
	case w <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-w }()
	if err := ctx.Err(); err != nil {
		return err
	}
	return call()
}
