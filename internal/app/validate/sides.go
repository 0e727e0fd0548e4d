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

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/failover"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

// A side is one input of --fork-of.
type side struct {
	*failover.Side
	readers []*archiveReader // of an archive, by lane; nil for a partition that was not read
}

func isDatabase(address string) bool {
	return strings.HasPrefix(address, "postgres://") || strings.HasPrefix(address, "postgresql://")
}

func (r *Request) openSide(ctx context.Context, cfg *config.Config, o *opener, address string) (*side, error) {
	if isDatabase(address) {
		opened, err := failover.OpenOutbox(ctx, address)
		return &side{Side: opened}, err
	}
	topic, isTopic, err := topics.Parse(address)
	if err != nil {
		return nil, err
	} else if isTopic {
		opened, err := failover.OpenTopic(ctx, cfg, topic)
		return &side{Side: opened}, err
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
	s.Dump = len(l.archived) == 0 && len(l.loose) == 1
	return s, nil
}

// filesSide has a lane for each archived partition, then one for each other file.
func filesSide(name string, l listing, o *opener) *side {
	s := &side{Side: &failover.Side{Name: name, Close: func() {}, Partitioned: len(l.loose) == 0, Unstated: len(l.loose) > 0, Thinned: len(l.loose) > 0, Clock: failover.Published}}
	for _, a := range l.archived {
		if len(l.loose) == 0 && !slices.Contains(s.Topics, a.Topic) {
			s.Topics = append(s.Topics, a.Topic)
		}
		if len(a.Files) > 0 && a.Layout != partitions.Own {
			if about, _ := a.About(a.Files[0]); about.Lacks&partitions.Times != 0 { // reading reports the error
				s.Clock = failover.Occurred
			}
		}
	}
	if len(l.loose) > 0 {
		s.Clock = failover.Occurred
	}
	readers := make([]*archiveReader, len(l.archived))
	s.readers = readers
	s.Place = func(lane, line int) (string, int) {
		if lane < len(readers) {
			return readers[lane].place(int64(line - 1))
		}
		return l.loose[lane-len(readers)].Name, line
	}
	s.Read = func(ctx context.Context, emit failover.Emit) error {
		for lane, a := range l.archived {
			if s.Topics != nil && !slices.Contains(s.Topics, a.Topic) {
				continue
			}
			r := newArchiveReader(ctx, a, kafka.Period{}, true)
			readers[lane] = r
			first, _ := a.Span()
			err := s.ReadPartition(lane, first > 0, r.next, emit)
			if r.Close(); err != nil || r.damage != nil {
				return errors.Join(err, r.damage)
			}
			s.Findings, s.Shuffled = append(s.Findings, r.findings...), s.Shuffled || r.unordered > 0
			for _, h := range a.Holes() {
				s.Faults = append(s.Faults, fmt.Sprintf("%s has no file with %s of %s", name, offsetRange(h.From, h.To), a.name()))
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
