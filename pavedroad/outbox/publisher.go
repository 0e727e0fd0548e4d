package outbox

import (
	"context"
	"errors"
	"fmt"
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
	// and may fail independently.
	Publish(ctx context.Context, messages []Message) []error
}

// ErrRejected is wrapped by a Publisher's result if the broker works but refuses that
// message, for example for its size. The event becomes a dead letter. After any other
// error the event stays in the outbox.
var ErrRejected = errors.New("rejected by the broker")

type aggregate struct{ kind, id string }

// An event is a row of a batch.
type event struct {
	Message
	entry
	aggregateType string
	parked        bool // an earlier event of the aggregate is a dead letter
}

// An outcome sorts the events of a batch by what became of them.
type outcome struct {
	acknowledged []int64
	parked       []entry // rejected, or behind a rejected event
	rejected     []rejection
	failed       []entry // of each aggregate, the first event that must be sent again
	err          error   // of one failed event
}

type rejection struct {
	event
	reason error
}

// publish sends events in rounds of one event per aggregate. An event is sent only after the
// acknowledgement of its predecessor, so no failure of a broker or relay lets it overtake.
func publish(ctx context.Context, p Publisher, events []event) (out outcome) {
	var queues [][]event
	index := map[aggregate]int{}
	for _, e := range events {
		if e.parked {
			out.parked = append(out.parked, e.entry)
			continue
		}
		a := aggregate{e.aggregateType, e.Key}
		if _, ok := index[a]; !ok {
			index[a], queues = len(queues), append(queues, nil)
		}
		queues[index[a]] = append(queues[index[a]], e)
	}
	for len(queues) > 0 {
		results := publishHeads(ctx, p, queues)
		var next [][]event
		for i, queue := range queues {
			switch head, err := queue[0], results[i]; {
			case err == nil:
				out.acknowledged = append(out.acknowledged, head.seq)
				if len(queue) > 1 {
					next = append(next, queue[1:])
				}
			case errors.Is(err, ErrRejected):
				out.rejected = append(out.rejected, rejection{head, err})
				for _, e := range queue {
					out.parked = append(out.parked, e.entry)
				}
			default:
				out.failed = append(out.failed, head.entry)
				if out.err == nil {
					out.err = fmt.Errorf("publishing event %s to %s: %w", head.ID, head.Topic, err)
				}
			}
		}
		queues = next
	}
	return out
}

// publishHeads returns one result for each queue, whatever the publisher returns.
func publishHeads(ctx context.Context, p Publisher, queues [][]event) []error {
	err := ctx.Err()
	if err == nil {
		messages := make([]Message, len(queues))
		for i, queue := range queues {
			messages[i] = queue[0].Message
		}
		results := p.Publish(ctx, messages)
		if len(results) == len(messages) {
			return results
		}
		err = fmt.Errorf("the publisher returned %d results for %d messages", len(results), len(messages))
	}
	results := make([]error, len(queues))
	for i := range results {
		results[i] = err
	}
	return results
}
