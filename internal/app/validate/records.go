package validate

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/evctl/evctl/ci/tally"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/kafka"
)

// A partition is a sequence of records, in a topic or in an archive, and its results.
type partition struct {
	topic    string
	name     string                       // TOPIC/PARTITION
	next     func() (kafka.Record, error) // then io.EOF; also returns the records outside period
	period   kafka.Period
	siblings *envelope.Partitions // nil if the partition is checked alone
	// place, if set, returns the file and line of a record, in place of NAME@OFFSET.
	place func(offset int64) (file string, line int)
	// unplaced, if set, reports whether the latest record has no known place in the order.
	unplaced func() bool

	results
	checked  int64 // the offset behind the last record that was checked; 0 if none was
	complete bool  // next was read up to io.EOF
}

// A partitionRun checks partitions, each as a separate stream. Options.Limit applies to each.
type partitionRun struct {
	*run
	workers int         // per partition
	stop    atomic.Bool // set by FailFast
	joined  []*envelope.Partitions

	mu              sync.Mutex
	events, invalid int // for the progress
}

// partitionRun prepares for so many concurrent calls of check.
func (r *run) partitionRun(concurrent int) *partitionRun {
	return &partitionRun{run: r, workers: max(1, runtime.GOMAXPROCS(0)/concurrent), events: r.sum.Events, invalid: r.sum.Invalid}
}

// join returns what the partitions of one topic share, or nil if there is one or the run may stop early.
func (t *partitionRun) join(partitions int) *envelope.Partitions {
	if partitions < 2 || t.Limit > 0 || t.FailFast {
		return nil
	}
	joined := new(envelope.Partitions)
	t.joined = append(t.joined, joined)
	return joined
}

// joinArchived returns the result of join for each partition of some archives.
func (t *partitionRun) joinArchived(all []archived) []*envelope.Partitions {
	joined := make([]*envelope.Partitions, len(all))
	for i, a := range all {
		first := slices.IndexFunc(all[:i], func(other archived) bool { return a.sibling(other.ID) })
		if first < 0 {
			continue
		}
		if joined[first] == nil {
			joined[first] = t.join(len(all))
		}
		joined[i] = joined[first]
	}
	return joined
}

// finishGaps completes the results of all partitions. Call it after the last check.
func (t *partitionRun) finishGaps() {
	for _, joined := range t.joined {
		joined.Finish()
	}
}

// errStopped ends the other partitions when FailFast stops one.
var errStopped = errors.New("an invalid event was found in another partition")

// check fills in the results of p, also if it returns an error. It is safe for concurrent use.
func (t *partitionRun) check(ctx context.Context, p *partition) error {
	if p.results = newResults(nil); t.tally != nil {
		p.tally = &tally.Tally{Times: t.tally.Times}
	}
	var headers []envelope.Header // of the last record
	stream := envelope.Stream{
		Name: p.name, Workers: t.workers, Limit: t.Limit, Sample: t.Sample, Unordered: t.Unordered, FailFast: t.FailFast,
		Framed: true, Topic: p.topic, Partitions: p.siblings,
		Records: func() (envelope.Record, error) {
			record, err := p.next()
			if err == nil && t.stop.Load() {
				err = errStopped
			}
			t.bytesRead.Add(int64(len(record.Value)))
			event := topics.EventRecord(record, headers[:0])
			headers, event.Outside = event.Headers, !p.period.Holds(record.Time)
			event.Key, event.Keyed = record.Key, !record.KeyUnknown
			event.Unplaced = p.unplaced != nil && p.unplaced()
			return event, err
		},
		Place: func(line int) (string, int) {
			if p.place != nil {
				return p.place(int64(line - 1))
			}
			return fmt.Sprintf("%s@%d", p.name, line-1), 1
		},
		Progress: func(sum envelope.Summary, next int64) { t.advance(p, sum, next) },
	}
	stream.Records = dump.UnwrapTopic(stream.Records, p.wrappers)
	t.configure(&stream, &p.results)
	sum, err := t.checker.Read(ctx, stream, p.found.add)
	p.sum = sum
	if sum.Tombstones > 0 {
		p.wrappers[dump.Tombstones] += sum.Tombstones
	}
	switch {
	case errors.Is(err, errStopped):
	case err != nil:
		return fmt.Errorf("validate %s: %w", p.name, err)
	case t.FailFast && sum.Invalid > 0:
		t.stop.Store(true)
	default:
		p.complete = t.Limit == 0 || sum.Events < t.Limit
	}
	return nil
}

// advance records how far a partition has been checked.
func (t *partitionRun) advance(p *partition, sum envelope.Summary, next int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.events += sum.Events - p.sum.Events
	t.invalid += sum.Invalid - p.sum.Invalid
	p.sum, p.checked = sum, max(p.checked, next)
	if t.Progress != nil {
		t.Progress(Progress{Events: t.events, Invalid: t.invalid, Bytes: t.bytesRead.Load()})
	}
}
