package outbox

import (
	"cmp"
	"context"
	"slices"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// The limits of a batch, which is the work of one transaction.
const (
	batchEvents = 1000
	batchBytes  = 8 << 20
	batchRounds = 32 // events of one aggregate
)

// An entry is what a pass knows of a row before it reads the row.
type entry struct {
	seq  int64
	hash int64 // of the aggregate
	size int
}

func (e entry) bucket() int64 { return e.hash & (buckets - 1) }

type progress struct {
	removed    int  // rows that left the table
	incomplete bool // the list was full, or another relay held a claim
}

// A pass publishes the rows that one snapshot listed, in batches.
//
// The list makes the cost linear: a search for the oldest rows steps over all deleted rows
// that are not yet vacuumed, so it must not run for each batch. Unlike a position to resume
// from, the list cannot contain an event without its predecessors.
type pass struct {
	progress
	rest   []entry
	lost   [buckets]bool  // claimed by another relay
	failed map[int64]bool // aggregates whose later events must wait for the next pass
	parked map[int64]bool // aggregates that the last batch parked: their events take no rounds
}

func (r *Relay) pass(ctx context.Context, from source) (progress, error) {
	entries, err := from.entries(ctx, r.db)
	if err != nil {
		return progress{}, err
	}
	p := pass{progress: progress{incomplete: len(entries) == listLength}, rest: entries, failed: map[int64]bool{}, parked: map[int64]bool{}}
	var failure error
	for batch := p.next(); len(batch) > 0; batch = p.next() {
		out, err := r.relayBatch(ctx, from, &p, batch)
		if err != nil {
			return p.progress, err
		}
		p.removed += len(out.acknowledged)
		if from.parks {
			p.removed += len(out.parked)
		}
		clear(p.parked)
		for _, e := range out.parked {
			p.parked[e.hash] = true
		}
		for _, e := range out.rejected {
			if from.parks {
				r.options.Logger.ErrorContext(ctx, "outbox: event moved to outbox_dead_letters", "event_id", e.ID, "topic", e.Topic, "error", e.reason)
			} else {
				p.failed[e.hash] = true
			}
		}
		for _, e := range out.failed {
			p.failed[e.hash] = true
		}
		failure = cmp.Or(failure, out.err)
		if len(out.failed) > 1 && len(out.acknowledged) == 0 {
			break // the broker is probably down
		}
	}
	return p.progress, failure
}

// next takes a batch from the list.
func (p *pass) next() (batch []entry) {
	size, rounds := 0, map[int64]int{}
	for ; len(p.rest) > 0 && len(batch) < batchEvents && size < batchBytes; p.rest = p.rest[1:] {
		e := p.rest[0]
		if p.lost[e.bucket()] || p.failed[e.hash] {
			continue
		}
		if rounds[e.hash]++; rounds[e.hash] > batchRounds && !p.parked[e.hash] {
			break
		}
		batch, size = append(batch, e), size+e.size
	}
	return batch
}

// relayBatch claims, reads, publishes and removes a batch. The claim ends with the transaction.
func (r *Relay) relayBatch(ctx context.Context, from source, p *pass, batch []entry) (out outcome, err error) {
	err = r.db.transact(ctx, func(statements context.Context, q driver.Querier) error {
		claimed, err := from.claimBuckets(statements, q, batch)
		if err != nil {
			return err
		}
		batch = slices.DeleteFunc(batch, func(e entry) bool {
			if !claimed[e.bucket()] {
				p.lost[e.bucket()], p.incomplete = true, true
			}
			return p.lost[e.bucket()]
		})
		events, err := from.events(statements, q, batch)
		if err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, r.options.PublishTimeout)
		defer cancel()
		out = publish(limited, r.publisher, events)
		return from.record(statements, q, out)
	})
	return out, err
}
