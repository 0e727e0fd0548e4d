package idempotency

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	compareAfter = 200 * time.Millisecond
	maxRecent    = 100_000

	// The order keeps two processes from locking each other out.
	recordRecent = `INSERT INTO idempotency_recent AS r (request) SELECT unnest($1::text::bigint[]) ORDER BY 1
		ON CONFLICT (request) DO UPDATE SET seen_at = now(), repeated = r.seen_at > now() - interval '10 minutes'
		RETURNING request, repeated`
	pruneRecent = `DELETE FROM idempotency_recent WHERE request IN (
		SELECT request FROM idempotency_recent WHERE seen_at < now() - interval '10 minutes' FOR UPDATE SKIP LOCKED)`
)

// recent holds the successes that are not yet compared with those of all processes. A key
// succeeds once, so a request that succeeds twice had two keys. The comparison runs in batches
// beside the requests, where it can neither delay one nor make one fail.
type recent struct {
	mu       sync.Mutex
	requests map[int64]sighting // nil while no comparison is due
}

type sighting struct {
	operation string
	count     int64
}

func (op *operation[Tx]) remember(answer *response) {
	if answer.status >= 400 || op.content == nil { // the resolver knows no content
		return
	}
	m, request := op.m, int64(binary.BigEndian.Uint64(digest([]byte(op.tenant), []byte(patternHost(op.request.Pattern)), op.content)))
	m.recent.mu.Lock()
	defer m.recent.mu.Unlock()
	if m.recent.requests == nil {
		m.recent.requests = map[int64]sighting{}
		time.AfterFunc(compareAfter, m.compareRecent)
	}
	if len(m.recent.requests) >= maxRecent {
		m.counts.uncompared.Add(1, op.label())
		return
	}
	m.recent.requests[request] = sighting{op.label(), m.recent.requests[request].count + 1}
}

func (m *Middleware[Tx]) compareRecent() {
	m.recent.mu.Lock()
	batch := m.recent.requests
	m.recent.requests = nil
	m.recent.mu.Unlock()

	ctx, cancel := context.WithTimeout(context.Background(), storeTimeout)
	defer cancel()
	repeated := map[int64]bool{}
	applied, err := m.upgrade.Holds(ctx, m.db.Pool())
	if applied {
		err = m.maintain(ctx, func(q driver.Querier) error {
			return q.Query(ctx, func(row driver.Row) error {
				request, again := int64(0), false
				err := row.Scan(&request, &again)
				repeated[request] = again
				return err
			}, recordRecent, driver.Array(slices.Collect(maps.Keys(batch))))
		})
	}
	for request, s := range batch {
		switch {
		case !applied || err != nil: // not logged: the service may have closed its pool and its log
			m.counts.uncompared.Add(s.count, s.operation)
		case repeated[request]:
			m.counts.duplicates.Add(s.count, s.operation)
		default:
			m.counts.duplicates.Add(s.count-1, s.operation)
		}
	}
}

func (m *Middleware[Tx]) pruneRecent(ctx context.Context) error {
	applied, err := m.upgrade.Applied(ctx, m.db.Pool())
	if applied {
		err = m.maintain(ctx, func(q driver.Querier) error {
			_, err := q.Exec(ctx, pruneRecent)
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("pruning recent requests: %w", err)
	}
	return nil
}
