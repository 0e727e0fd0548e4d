package validate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

// A side is one input of --fork-of: an outbox, a topic, an archive or dumps. It consists of
// lanes, each in the order of writing: a table, a partition or a file.
type side struct {
	name   string
	topics []string // that it holds; nil if it does not say
	clock  clock
	// read passes on the records, with Line counted in their lane. It may call emit concurrently.
	read     func(ctx context.Context, emit emitFunc) error
	place    func(lane, line int) (file string, first int)
	close    func()
	database *library.Snapshot // nil for any other side
	readers  []*archiveReader  // of an archive, by lane; nil for a partition that was not read

	partitioned bool // a lane is replicated as a whole, in order
	thinned     bool // it may lack the earlier versions of an aggregate, whatever their time
	compacted   bool // a tombstone may have removed a whole aggregate
	shuffled    bool // some records of a lane are not in the order of writing
	dump        bool // it is one file

	mu sync.Mutex
	// since is the time from which it has deleted nothing. Of a side that does not say, as a
	// dump does not, it is that of the oldest event.
	since    time.Time
	unstated bool
	faults   []string        // why its records may be incomplete
	findings []evctl.Finding // about the files of an archive
}

type emitFunc func(lane int, r envelope.Record) error

// A clock is the moment that a side's times are of. Each is no earlier than the one before.
type clock int

const (
	occurred clock = iota
	inserted
	published
)

// laneBits of a line in the joined stream count within the lane.
const laneBits = 44

func laneOf(line int) int { return int(int64(line) >> laneBits) }

// never is a side's since if it may have deleted any event.
func never() time.Time { return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC) }

func isDatabase(address string) bool {
	return strings.HasPrefix(address, "postgres://") || strings.HasPrefix(address, "postgresql://")
}

func (r *Request) openSide(ctx context.Context, cfg *config.Config, o *opener, address string) (*side, error) {
	if isDatabase(address) {
		return outboxSide(ctx, address)
	}
	topic, isTopic, err := topics.Parse(address)
	if err != nil {
		return nil, err
	} else if isTopic {
		return topicSide(ctx, cfg, topic)
	}
	l, err := r.list(ctx, []string{address}, r.Options.Messages.File != "")
	if err != nil {
		return nil, err
	}
	if address == "-" {
		address = "stdin"
	} else if _, err := os.Stat(inDir(r.Dir, address)); err != nil && len(l.loose) == 1 && l.loose[0].Name == address && !bucket.IsRemote(address) {
		_, refused := l.loose[0].Open()
		return nil, cmp.Or(refused, err)
	}
	s := filesSide(address, l, o)
	s.dump = len(l.archived) == 0 && len(l.loose) == 1
	return s, nil
}

func outboxSide(ctx context.Context, url string) (*side, error) {
	db, err := library.Database{URL: url}.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	s := &side{name: db.Name, topics: db.Topics, clock: inserted, close: db.Close, database: db, since: never()}
	if db.Since != nil {
		s.since = *db.Since
	}
	s.place = func(_, seq int) (string, int) { return fmt.Sprintf("%s/outbox@%d", s.name, seq), 1 }
	s.read = func(ctx context.Context, emit emitFunc) error {
		return db.Events(ctx, s.topics, func(seq int64, event []byte, created time.Time) error {
			return emit(0, envelope.Record{Text: slices.Clone(event), Line: int(seq), Time: created})
		})
	}
	return s, nil
}

func topicSide(ctx context.Context, cfg *config.Config, topic topics.Topic) (*side, error) {
	topic.Environ = os.Getenv
	client, ranges, err := topic.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	s := &side{name: "kafka://" + topic.Brokers[0] + "/" + topic.Name, topics: []string{topic.Name}, clock: published, close: client.Close, partitioned: true}
	settings, err := client.Config(ctx, topic.Name)
	s.compacted = settings.Compacted
	s.thinned = err != nil || s.compacted // a user may be allowed to read the records only
	s.place = func(partition, line int) (string, int) { return fmt.Sprintf("%s/%d@%d", s.name, partition, line-1), 1 }
	s.read = func(ctx context.Context, emit emitFunc) error {
		return client.Read(ctx, topic.Name, ranges, func(_ context.Context, r *kafka.Reader) error {
			return s.readPartition(int(r.Partition), r.From > 0, r.Next, emit)
		})
	}
	return s, nil
}

// readPartition passes on a partition. One that has lost its start is complete from its first record on.
func (s *side) readPartition(lane int, cut bool, next func() (kafka.Record, error), emit emitFunc) error {
	for {
		record, err := next()
		if err != nil && err != io.EOF {
			return err
		}
		if cut {
			s.mu.Lock()
			switch cut = false; {
			case err == io.EOF:
				s.since = never()
			case record.Time.IsZero():
				s.unstated, s.thinned = true, true
			case record.Time.After(s.since):
				s.since = record.Time
			}
			s.mu.Unlock()
		}
		if err == io.EOF {
			return nil
		}
		if err := emit(lane, eventRecord(record, nil)); err != nil {
			return err
		}
	}
}

// filesSide has a lane for each archived partition, then one for each other file.
func filesSide(name string, l listing, o *opener) *side {
	s := &side{name: name, close: func() {}, partitioned: len(l.loose) == 0, unstated: len(l.loose) > 0, thinned: len(l.loose) > 0, clock: published}
	for _, a := range l.archived {
		if len(l.loose) == 0 && !slices.Contains(s.topics, a.Topic) {
			s.topics = append(s.topics, a.Topic)
		}
		if len(a.Files) > 0 && a.Layout != partitions.Own {
			if about, _ := a.About(a.Files[0]); about.Lacks&partitions.Times != 0 { // reading reports the error
				s.clock = occurred
			}
		}
	}
	if len(l.loose) > 0 {
		s.clock = occurred
	}
	readers := make([]*archiveReader, len(l.archived))
	s.readers = readers
	s.place = func(lane, line int) (string, int) {
		if lane < len(readers) {
			return readers[lane].place(int64(line - 1))
		}
		return l.loose[lane-len(readers)].Name, line
	}
	s.read = func(ctx context.Context, emit emitFunc) error {
		for lane, a := range l.archived {
			if s.topics != nil && !slices.Contains(s.topics, a.Topic) {
				continue
			}
			r := newArchiveReader(ctx, a, kafka.Period{}, true)
			readers[lane] = r
			first, _ := a.Span()
			err := s.readPartition(lane, first > 0, r.next, emit)
			if r.Close(); err != nil || r.damage != nil {
				return errors.Join(err, r.damage)
			}
			s.findings, s.shuffled = append(s.findings, r.findings...), s.shuffled || r.unordered > 0
			for _, h := range a.Holes() {
				s.faults = append(s.faults, fmt.Sprintf("%s has no file with %s of %s", name, offsetRange(h.From, h.To), a.name()))
			}
		}
		for i, input := range l.loose {
			err := readDump(o, input, func(r envelope.Record) error { return emit(len(readers)+i, r) })
			if err != nil && input.Name != name {
				return fmt.Errorf("%s: %w", input.Name, err)
			} else if err != nil {
				return err
			}
		}
		return nil
	}
	return s
}

func readDump(o *opener, input Input, emit func(envelope.Record) error) (err error) {
	s := envelope.Stream{Name: input.Name}
	file, err := o.open(&s, input, "open")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.close()) }()
	if s.Records == nil {
		s.Records = envelope.Split(s.Reader, o.maxBytes)
	}
	for {
		r, err := s.Records()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if s.JSON != nil {
			r.Text, _ = s.JSON(r.Text) // a record without text is counted as not compared
		}
		r.Text = append([]byte{}, r.Text...)
		if err := emit(r); err != nil {
			return err
		}
	}
}

// stream joins the lanes, and begins to read at the first call of Records. With timed unset,
// the records have no time, so occurred_at stands for it. The caller calls stop.
func (s *side) stream(ctx context.Context, timed bool, progress func(bytes int)) (in envelope.Stream, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	queue, failed := make(chan envelope.Record, 256), io.EOF
	var reading sync.WaitGroup
	start := sync.OnceFunc(func() {
		reading.Go(func() {
			defer close(queue)
			err := s.read(ctx, func(lane int, r envelope.Record) error {
				if r.Line += int(int64(lane) << laneBits); !timed {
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
	in = envelope.Stream{Name: s.name, Records: dump.Unwrap(next, dump.Counts{}), Framed: true, Place: s.placeOf}
	return in, func() { cancel(); reading.Wait() }
}

func (s *side) placeOf(line int) (string, int) {
	return s.place(laneOf(line), int(int64(line)&(1<<laneBits-1)))
}

// archivedTopics lists the topics of an archive that were read.
func (s *side) archivedTopics() (topics []string) {
	for _, r := range s.readers {
		if r != nil {
			topics = append(topics, r.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// narrow leaves out the topics of each side that the other does not hold, and returns them. A replicator may have
// put its cluster's name before a topic's on the new side. A side with one topic keeps it under any name.
func narrow(old, new *side) (oldLeft, newLeft []string) {
	replicates := func(replica, topic string) bool { return replica == topic || strings.HasSuffix(replica, "."+topic) }
	if new.database != nil || old.topics == nil || new.topics == nil {
		return nil, nil
	}
	oldLeft = old.keep(func(topic string) bool {
		return slices.ContainsFunc(new.topics, func(replica string) bool { return replicates(replica, topic) })
	})
	isReplica := func(replica string) bool {
		return slices.ContainsFunc(old.topics, func(topic string) bool { return replicates(replica, topic) })
	}
	// An outbox does not know the topics of its deleted rows, and a topic without a replica may have been renamed.
	if old.database == nil && slices.ContainsFunc(new.topics, isReplica) {
		newLeft = new.keep(isReplica)
	}
	return oldLeft, newLeft
}

func (s *side) keep(held func(topic string) bool) (left []string) {
	kept := []string{}
	for _, topic := range s.topics {
		if len(s.topics) < 2 || held(topic) {
			kept = append(kept, topic)
		} else {
			left = append(left, topic)
		}
	}
	s.topics = kept
	return left
}
