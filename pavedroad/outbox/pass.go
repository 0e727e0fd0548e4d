package outbox

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// The limits of a batch, which is the work of one transaction.
const (
	batchEvents = 1000
	batchBytes  = 8 << 20
	batchRounds = 32 // events of one aggregate, or its runs
)

// An entry is what a pass knows of a row before it reads the row.
type entry struct {
	seq   int64
	hash  int64 // of the aggregate
	topic int64 // its hash
	size  int

	group   int64 // 0, or the sick topic of the aggregate's first event; a batch has one group
	suspect bool  // its last attempt failed
}

func (e entry) bucket() int64 { return e.hash & (buckets - 1) }

type progress struct {
	removed    int  // rows that left the table
	scheduled  int  // aggregates that got a next attempt
	incomplete bool // the list was full or was left early, or another relay held a claim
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
	entries, err := r.list(ctx, from)
	if err != nil {
		return progress{}, err
	}
	r.health.prioritise(entries)
	p := pass{progress: progress{incomplete: len(entries) == listLength}, rest: entries, failed: map[int64]bool{}, parked: map[int64]bool{}}
	var first error
	for {
		batch, useRuns := p.next(keepsOrder(r.publisher) && r.health.allowsRuns())
		if len(batch) == 0 {
			break
		}
		group, suspects := batch[0].group, slices.ContainsFunc(batch, func(e entry) bool { return e.suspect })
		out, err := r.relayBatch(ctx, from, &p, batch, useRuns)
		if err != nil {
			return p.progress, err
		}
		first = cmp.Or(first, out.err)
		r.note(ctx, from, &p, out)
		if out.hung { // events of healthy topics have arrived meanwhile
			p.incomplete = true
			break
		}
		if suspects && len(out.failed) > 0 && len(out.acknowledged)+len(out.parked) == 0 { // the topic or the broker is down
			p.rest = slices.DeleteFunc(p.rest, func(e entry) bool { return e.group == group })
		}
	}
	return p.progress, first
}

// list looks past a list that aggregates with failures fill, at most once in a PublishTimeout.
func (r *Relay) list(ctx context.Context, from source) ([]entry, error) {
	entries, err := from.entries(ctx, r.db)
	if err != nil || !from.parks || len(entries) < listLength || time.Since(time.Unix(0, r.searched.Load())) < r.options.PublishTimeout {
		return entries, err
	}
	if sick := r.health.suspectedAggregates(entries); sick != nil {
		others, err := source{list: listOthers, migratedList: listOthers}.entries(ctx, r.db, driver.Array(sick))
		r.searched.Store(time.Now().UnixNano())
		return append(others[:min(len(others), listLength/2)], entries[:listLength-min(len(others), listLength/2)]...), err
	}
	return entries, nil
}

// note takes the outcome of a batch that has committed.
func (r *Relay) note(ctx context.Context, from source, p *pass, out outcome) {
	p.removed += len(out.acknowledged)
	p.scheduled += len(out.aside)
	for _, e := range out.failed {
		p.failed[e.hash], p.incomplete = true, p.incomplete || out.err == nil // cut off by the end of the batch
	}
	clear(p.parked)
	for _, e := range out.parked {
		if from.parks {
			p.parked[e.hash] = true
		} else {
			p.failed[e.hash] = true
		}
	}
	for _, f := range out.rejected {
		if !f.dead {
			r.options.Logger.ErrorContext(ctx, "outbox: event moved to outbox_dead_letters", "event_id", f.ID, "topic", f.Topic, "error", f.err)
		}
	}
	if from.parks && len(out.parked) > 0 {
		p.removed += len(out.parked)
		retry.Wake(r.parked)
	}
}

// next takes a batch from the list, and reports whether to send the batch in runs. A sick topic gets no runs.
func (p *pass) next(allowRuns bool) (batch []entry, useRuns bool) {
	type tally struct{ rounds, lastTopic int64 }
	most := min(len(p.rest), batchEvents)
	batch, size, tallies := make([]entry, 0, most), 0, make(map[int64]tally, most)
	for ; len(p.rest) > 0 && len(batch) < batchEvents && size < batchBytes; p.rest = p.rest[1:] {
		e := p.rest[0]
		if p.lost[e.bucket()] || p.failed[e.hash] {
			continue
		}
		if len(batch) > 0 && e.group != batch[0].group {
			break
		}
		useRuns = allowRuns && e.group == 0
		t := tallies[e.hash]
		if !useRuns || e.topic != t.lastTopic {
			t = tally{rounds: t.rounds + 1, lastTopic: e.topic}
			tallies[e.hash] = t
		}
		if t.rounds > batchRounds && !p.parked[e.hash] {
			break
		}
		batch, size = append(batch, e), size+e.size
	}
	return batch, useRuns
}

// relayBatch claims, reads, publishes and removes a batch. The claim ends with the transaction.
func (r *Relay) relayBatch(ctx context.Context, from source, p *pass, batch []entry, useRuns bool) (out outcome, err error) {
	err = r.db.transact(ctx, func(statements context.Context, q session) error {
		patience := r.options.PublishTimeout
		if from.parks && q.migrated {
			patience = r.health.patience(batch)
		}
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
		// An event leaves the outbox only if the broker works. One that has left always gets a next attempt.
		out = r.publish(ctx, events, patience, useRuns, func(f failure) bool { return q.migrated && !f.dead && (f.proven || !from.parks) })
		if err := from.record(statements, q, out); err != nil {
			return err
		}
		dead, err := r.schedule(statements, q, out.aside)
		if err != nil {
			return fmt.Errorf("storing the next attempts: %w", err)
		}
		out.rejected = append(out.rejected, dead...)
		return bury(statements, q, out.rejected)
	})
	return out, err
}
