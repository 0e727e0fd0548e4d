package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// A Message is one stored event.
type Message struct {
	Topic string
	Key   string // the aggregate id
	ID    string // the event id
	Value []byte // the bytes that were validated
}

// A Publisher sends messages to a broker. It must be safe for concurrent use.
type Publisher interface {
	// Publish returns one result for each message, at the same index: nil only if the broker
	// has stored the message durably. It must return when ctx ends.
	//
	// The messages of one call belong to different aggregates, so they may be sent in any order
	// and may fail independently. Only an [OrderedPublisher] may get several of one aggregate.
	Publish(ctx context.Context, messages []Message) []error
}

// An OrderedPublisher may get several events of an aggregate in one call, from a [Relay], [Republish] and [Recover].
type OrderedPublisher interface {
	Publisher
	// KeepsOrder reports whether Publish stores the messages of one topic and key in their order,
	// and none of them behind one that it has not stored.
	KeepsOrder() bool
}

func keepsOrder(p Publisher) bool {
	ordered, declares := p.(OrderedPublisher)
	return declares && ordered.KeepsOrder()
}

// ErrRejected is wrapped by a Publisher's result if the broker works but refuses that
// message, for example for its size. The event becomes a dead letter. After any other
// error the event is retried, as RelayOptions.Retries says.
var ErrRejected = errors.New("rejected by the broker")

func isFailure(result error) bool { return result != nil && !errors.Is(result, ErrRejected) }

type aggregate struct{ kind, id string }

// An event is a row of a batch.
type event struct {
	Message
	entry
	aggregateType string
	parked        bool // an earlier event of the aggregate is in outbox_dead_letters
	dead          bool // it is a dead letter
}

// An outcome sorts the events of a batch by what became of them.
type outcome struct {
	acknowledged []int64
	parked       []entry // rejected or set aside, or behind such an event
	rejected     []failure
	aside        []failure // whose next attempt is to be stored
	failed       []entry   // of each other aggregate, the first event that must be sent again
	err          error     // of one event that failed
	hung         bool      // a call reached its timeout
}

type failure struct {
	event
	err    error
	proven bool // the broker works, so the failure uses up an attempt
}

// publish sends events in rounds of one event per aggregate. An event is sent only after the
// acknowledgement of its predecessor, so no failure of a broker or relay lets it overtake.
// Each round may take up to patience.
//
// With useRuns, publishRuns follows each round until anything fails. The round comes first, so that
// a sick topic or partition shows in a call whose events fail independently.
func (r *Relay) publish(caller context.Context, events []event, patience time.Duration, useRuns bool, setAside func(failure) bool) (out outcome) {
	ctx, cancel := context.WithTimeout(caller, r.options.PublishTimeout)
	defer cancel()
	queues, index := make([][]event, 0, len(events)), make(map[aggregate]int, len(events))
	for i, e := range events {
		if e.parked {
			out.parked = append(out.parked, e.entry)
			continue
		}
		a := aggregate{e.aggregateType, e.Key}
		if at, ok := index[a]; ok {
			queues[at] = append(queues[at], e)
		} else {
			index[a], queues = len(queues), append(queues, events[i:i+1:i+1])
		}
	}
	for first := true; len(queues) > 0; first = false {
		heads := make([]event, len(queues))
		for i, queue := range queues {
			heads[i] = queue[0]
		}
		c := r.send(ctx, heads, patience)
		c.cut = caller.Err() != nil || !first && ctx.Err() != nil
		proven := r.health.record(c)
		var next [][]event
		for i, queue := range queues {
			f := failure{queue[0], c.results[i], proven[queue[0].seq]}
			if isFailure(f.err) && !c.cut {
				if out.hung = out.hung || c.hung; out.err == nil {
					out.err = fmt.Errorf("publishing event %s to %s: %w", f.ID, f.Topic, f.err)
				}
			}
			if f.err != nil && !c.cut {
				r.refused.Add(1, f.Topic)
			}
			switch {
			case f.err == nil:
				out.acknowledged = append(out.acknowledged, f.seq)
				if len(queue) > 1 {
					next = append(next, queue[1:])
				}
				continue
			case !isFailure(f.err):
				out.rejected = append(out.rejected, f)
			case !c.cut && setAside(f):
				out.aside = append(out.aside, f)
			default:
				out.failed = append(out.failed, f.entry)
				continue
			}
			for _, e := range queue {
				out.parked = append(out.parked, e.entry)
			}
		}
		queues = next
		if useRuns = useRuns && cmp.Or(c.results...) == nil; useRuns && len(queues) > 0 {
			var err error
			if queues, err = r.publishRuns(ctx, queues, patience, &out); err != nil {
				r.warn(caller, "outbox: sending an aggregate's events together failed; sending one at a time", err)
				r.health.suspendRuns()
				useRuns = false
			}
		}
	}
	r.published.Add(int64(len(out.acknowledged)))
	return out
}

// publishRuns sends the first run of each queue in one call, and returns what is left of the queues.
// An event that fails stays in its queue for a round to judge, because the cause may be another event.
func (r *Relay) publishRuns(ctx context.Context, queues [][]event, patience time.Duration, out *outcome) (rest [][]event, err error) {
	var events []event
	for _, queue := range queues {
		events = append(events, firstRun(queue)...)
	}
	results, start := r.send(ctx, events, patience).results, 0
	for _, queue := range queues {
		end := start + len(firstRun(queue))
		for i := start; i < end && results[i] == nil; i++ {
			out.acknowledged, queue = append(out.acknowledged, queue[0].seq), queue[1:]
		}
		if start = end; len(queue) > 0 {
			rest = append(rest, queue)
		}
	}
	return rest, cmp.Or(results...)
}

// firstRun returns the first run of a queue. A run is consecutive events of an aggregate for one
// topic: an OrderedPublisher keeps no order between topics.
func firstRun(queue []event) []event {
	if end := slices.IndexFunc(queue, func(e event) bool { return e.Topic != queue[0].Topic }); end >= 0 {
		return queue[:end]
	}
	return queue
}

// send has one result for each event, whatever the publisher returns.
func (r *Relay) send(ctx context.Context, events []event, patience time.Duration) call {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	c, messages := call{events: events, start: time.Now()}, make([]Message, len(events))
	for i, e := range events {
		messages[i] = e.Message
	}
	err := ctx.Err()
	if err == nil {
		c.results = r.publisher.Publish(ctx, messages)
		if c.hung = ctx.Err() != nil; len(c.results) == len(messages) {
			return c
		}
		err = fmt.Errorf("the publisher returned %d results for %d messages", len(c.results), len(messages))
	}
	c.results = slices.Repeat([]error{err}, len(messages))
	return c
}
