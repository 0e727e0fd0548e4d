package inbox

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/tracing"
)

const (
	maxHeld       = 100_000
	renewInterval = time.Second
	// A retry that is overdue for this long has lost the Consumer that held its record.
	abandonedAfter = 5 * time.Second
)

type digest = [sha256.Size]byte

// heldRecords are the queued records that were delivered to one Consumer, or have failed in it.
// Another Consumer of the same name may have another handler, and lacks the records' context values.
type heldRecords struct {
	mu      sync.Mutex
	records map[digest]context.Context // the values of each delivery; nil if the record was taken over
	swept   time.Time
	ofRun   atomic.Pointer[context.Context] // the values of the call of Run
}

// hold keeps the values that the record has if values is nil.
func (h *heldRecords) hold(d digest, values context.Context) {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, ok := h.records[d]
	if !ok && len(h.records) >= maxHeld {
		for other := range h.records {
			delete(h.records, other)
			break
		}
	}
	if !ok || values != nil {
		h.records[d] = values
	}
}

func (h *heldRecords) release(d digest) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.records, d)
}

func (h *heldRecords) has(d []byte) bool {
	if len(d) != sha256.Size {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	_, ok := h.records[digest(d)]
	return ok
}

func (h *heldRecords) values(d digest) context.Context {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.records[d]
}

// toSweep returns all records once in each runInterval, and otherwise none.
func (h *heldRecords) toSweep() map[digest]bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.swept) < runInterval {
		return nil
	}
	h.swept = time.Now()
	all := map[digest]bool{}
	for d := range h.records {
		all[d] = true
	}
	return all
}

// sweepHeld releases the records that have been settled.
func (c *Consumer[Tx]) sweepHeld(ctx context.Context, s session[Tx]) error {
	settled := c.held.toSweep()
	if len(settled) == 0 {
		return nil
	}
	err := s.q.Query(ctx, func(row driver.Row) error {
		var queued []byte
		err := row.Scan(&queued)
		if len(queued) == sha256.Size {
			delete(settled, digest(queued))
		}
		return err
	}, `SELECT digest FROM inbox_dead_letters WHERE consumer = $1 AND status IN ('gap', 'parked')`, c.options.Name)
	if err != nil {
		return err
	}
	for d := range settled {
		c.held.release(d)
	}
	return nil
}

// renewHeld keeps the retries of held records from looking abandoned while they wait for a slow
// one, until ctx ends.
func (c *Consumer[Tx]) renewHeld(ctx context.Context) {
	for sleep.For(ctx, renewInterval) {
		err := c.own(ctx, func(s session[Tx]) error {
			list, err := c.listAside(ctx, s.q)
			if err != nil {
				return err
			}
			var digests []string
			for _, a := range list {
				if a.wait <= 0 && c.held.has(a.head) {
					digests = append(digests, hex.EncodeToString(a.failed))
				}
			}
			_, err = s.q.Exec(ctx, `UPDATE inbox_retries SET next_attempt_at = now() WHERE consumer = $1 AND digest IN (
				SELECT digest FROM inbox_retries WHERE consumer = $1 AND next_attempt_at < now()
					AND digest IN (SELECT decode(unnest(string_to_array($2, ',')), 'hex')) FOR UPDATE SKIP LOCKED)`, c.options.Name, strings.Join(digests, ","))
			return err
		})
		if err != nil && ctx.Err() == nil {
			c.log.Error("inbox: renewing the retries failed", "error", err)
		}
	}
}

// holdDelivered holds the record of a call of Handle after the commit.
func (s *step[Tx]) holdDelivered(ctx context.Context, r *record) {
	values := tracing.Without(context.WithoutCancel(ctx))
	s.committed = append(s.committed, func() {
		if s.held.hold(r.digest, values); s.awaitsHandOver(s.session) {
			s.startRetries(false)
		}
	})
}

// awaitsHandOver reports whether a Consumer with other Types may set a held record aside for this one.
func (c *Consumer[Tx]) awaitsHandOver(s session[Tx]) bool {
	c.held.mu.Lock()
	defer c.held.mu.Unlock()
	return s.migrated && len(c.options.Types) > 0 && len(c.held.records) > 0
}

// release ends the hold on a record after the commit.
func (s *step[Tx]) release(r *record) {
	s.committed = append(s.committed, func() { s.held.release(r.digest) })
}

// handlerContext gives a stored record the values of its own delivery, and those of the call of
// Run or of an operator. The values of a call of Handle belong to that call's record alone.
func (s *step[Tx]) handlerContext(ctx context.Context, r *record) context.Context {
	if r.stored == 0 {
		return ctx
	}
	v := withValues{Context: ctx}
	if own := s.held.values(r.digest); own != nil {
		v.sources = append(v.sources, own)
	}
	if s.by != delivery {
		v.sources = append(v.sources, ctx)
	}
	if run := s.held.ofRun.Load(); run != nil {
		v.sources = append(v.sources, *run)
	}
	return v
}

// withValues ends with its Context, and has the values of its sources alone.
type withValues struct {
	context.Context
	sources []context.Context
}

func (v withValues) Value(key any) any {
	for _, source := range v.sources {
		if value := source.Value(key); value != nil {
			return value
		}
	}
	return nil
}
