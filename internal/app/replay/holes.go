package replay

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
)

// A hole is offsets that the target cannot get, mostly because neither the archive nor the topic has them.
type hole struct {
	first, next   int64
	text          string
	before, after []piece
	remedy        string // empty for the usual one
}

// accepted reports whether an operator has recorded the loss of a whole hole.
func (p *part) accepted(h hole) bool {
	return p.archive != nil && slices.ContainsFunc(p.archive.Holes(), func(a partitions.Hole) bool { return a.Accepted && a.From <= h.first && h.next <= a.To })
}

// holeIn returns what a piece may lack, or a hole without text.
func (j *Job) holeIn(p *part, s piece) hole {
	first, next := s.first, min(s.next, p.archived)
	switch {
	case s.gaps > 0:
		return hole{first: s.first + 1, next: s.first + 1 + s.gaps,
			text: fmt.Sprintf("%s/%d: %d of the offsets %d to %d are missing in %s", j.source.Topic, p.number, s.gaps, s.first, s.next-1, p.archive.Address(s.files[0]))}
	case s.files == nil && j.compacted && first < next:
		return hole{first: first, next: next,
			text: fmt.Sprintf("%s/%d: offsets %d to %d are missing in the archive, and the topic is compacted", j.source.Topic, p.number, first, next-1)}
	}
	return hole{}
}

func counted(s piece) bool { return s.events > 0 }

// outside reports whether the time range begins after a hole or ends before it: nothing of the range lies
// on the hole's other side, and a record outside the range lies between the two. Times are not monotonic,
// so in a file with records of the range only the record next to the hole counts.
func (j *Job) outside(ctx context.Context, p *part, h hole) (bool, error) {
	i := slices.IndexFunc(h.after, func(s piece) bool { return s.early || counted(s) })
	if p.saved.Source == nil && i >= 0 && h.after[i].early && !slices.ContainsFunc(h.before, counted) {
		if s := h.after[i]; s.files == nil { // compaction may have left its offsets without a record
			last, err := j.client.Last(ctx, j.source.Topic, kafka.Range{Partition: p.number, From: s.first, To: min(s.next, p.held.To)})
			return last != nil, err
		} else if !counted(s) {
			return true, nil
		}
		m, err := measure(ctx, p.archive, h.after[i].files...)
		return m.firstTime.Before(j.source.From), err
	}
	for _, s := range slices.Backward(h.before) {
		switch {
		case !s.late && !counted(s):
		case !s.late || slices.ContainsFunc(h.after, counted):
			return false, nil
		case !counted(s):
			return true, nil
		default:
			m, err := measure(ctx, p.archive, s.files...)
			return !m.lastTime.Before(j.source.To), err
		}
	}
	return false, nil
}

// expired reports whether the files of a hole expired before the time range. A quiet partition has no record
// to show that, but expiry is one rule for the topic, so any file that was stored before the range does.
// S3 removes one day's objects in no fixed order, hence the margin.
func (j *Job) expired(p *part, h hole) bool {
	early := func(f partitions.File) bool { return !f.Stored.IsZero() && j.source.From.Sub(f.Stored) >= 24*time.Hour }
	older := func(q *part) bool { return q.archive != nil && slices.ContainsFunc(q.archive.Files, early) }
	return p.saved.Source == nil && p.archive != nil && h.next <= p.archive.Expired() && slices.ContainsFunc(j.all, older)
}
