package failover

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/kafka"
)

// A Side is one input of --fork-of: an outbox, a topic, an archive or dumps. It consists of
// lanes, each in the order of writing: a table, a partition or a file.
type Side struct {
	Name   string
	Topics []string // that it holds; nil if it does not say
	Clock  Clock
	// Read passes on the records, with Line counted in their lane. It may call emit concurrently.
	Read     func(ctx context.Context, emit Emit) error
	Place    func(lane, line int) (file string, first int)
	Close    func()
	database *library.Snapshot // nil for any other side

	Partitioned bool // a lane is replicated as a whole, in order
	Thinned     bool // it may lack the earlier versions of an aggregate, whatever their time
	compacted   bool // a tombstone may have removed a whole aggregate
	Shuffled    bool // some records of a lane are not in the order of writing
	Dump        bool // it is one file

	mu sync.Mutex
	// since is the time from which it has deleted nothing. Of a side that does not say, as a
	// dump does not, it is that of the oldest event.
	since    time.Time
	Unstated bool            // it does not say what it has deleted
	Faults   []string        // why its records may be incomplete
	Findings []evctl.Finding // about the files of an archive
}

// Emit takes one record of a lane.
type Emit func(lane int, r envelope.Record) error

// A Clock is the moment that a side's times are of. Each is no earlier than the one before.
type Clock int

const (
	Occurred Clock = iota
	Inserted
	Published
)

// never is a side's since if it may have deleted any event.
func never() time.Time { return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC) }

// ReadPartition passes on a partition. One that has lost its start is complete from its first record on.
func (s *Side) ReadPartition(lane int, cut bool, next func() (kafka.Record, error), emit Emit) error {
	for {
		record, err := next()
		if err != nil && err != io.EOF {
			return err
		}
		if cut {
			s.mu.Lock()
			cut = false
			switch {
			case err == io.EOF:
				s.since = never()
			case record.Time.IsZero():
				s.Unstated, s.Thinned = true, true
			case record.Time.After(s.since):
				s.since = record.Time
			}
			s.mu.Unlock()
		}
		if err == io.EOF {
			return nil
		}
		if err := emit(lane, topics.EventRecord(record, nil)); err != nil {
			return err
		}
	}
}

// stream joins the lanes, and begins to read at the first call of Records. With timed unset,
// the records have no time, so occurred_at stands for it. The caller calls stop.
func (s *Side) stream(ctx context.Context, timed bool, progress func(bytes int)) (in envelope.Stream, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	queue, failed := make(chan envelope.Record, 256), io.EOF
	var reading sync.WaitGroup
	start := sync.OnceFunc(func() {
		reading.Go(func() {
			defer close(queue)
			err := s.Read(ctx, func(lane int, r envelope.Record) error {
				r.Line = joinedLine(lane, r.Line)
				if !timed {
					r.Time = time.Time{}
				}
				select {
				case queue <- r:
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			})
			if err != nil {
				failed = err
			}
		})
	})
	next := func() (envelope.Record, error) {
		start()
		r, more := <-queue
		if !more {
			return r, failed
		}
		progress(len(r.Text))
		return r, nil
	}
	in = envelope.Stream{Name: s.Name, Records: dump.Unwrap(next, dump.Counts{}), Framed: true, Place: s.placeOf}
	return in, func() { cancel(); reading.Wait() }
}

func (s *Side) placeOf(line int) (string, int) {
	return s.Place(laneOf(line), lineInLane(line))
}
