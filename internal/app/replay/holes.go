package replay

import (
	"cmp"
	"context"
	"errors"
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
	case s.files != nil && s.files[0].Lost&partitions.Headers != 0:
		return hole{first: s.first, next: s.next, text: p.archive.Address(s.files[0]) + " has no file of headers beside it, as earlier files have",
			remedy: "restore that file, or go on without its headers with --skip-holes"}
	case s.files == nil && j.compacted && first < next:
		why := fmt.Sprintf("offsets %d to %d are missing in the archive", first, next-1)
		if !j.archived {
			why = "an earlier run had --archive"
		}
		return hole{first: first, next: next, text: fmt.Sprintf("%s/%d: %s, and the topic is compacted", j.source.Topic, p.number, why)}
	}
	return hole{}
}

func counted(s piece) bool { return s.events > 0 }

// outside reports whether the time range begins after a hole or ends before it: nothing of the range lies
// on the hole's other side, and a record outside the range lies between the two. Times are not monotonic,
// so in a file with records of the range only the record next to the hole counts.
func (j *Job) outside(ctx context.Context, p *part, h hole) (bool, error) {
	if p.saved.Source == nil && !j.source.From.IsZero() && !slices.ContainsFunc(h.before, counted) {
		if early, err := j.beginsEarly(ctx, p, h.after); early || err != nil {
			return early, err
		}
	}
	return j.endsBefore(ctx, p, h)
}

// endsBefore reports whether the time range ends before a hole.
func (j *Job) endsBefore(ctx context.Context, p *part, h hole) (bool, error) {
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

// beginsEarly reports whether a record before the time range comes first in some pieces. Only the topic's
// records tell that: its offsets may be those of transaction markers or compacted records.
func (j *Job) beginsEarly(ctx context.Context, p *part, pieces []piece) (bool, error) {
	for _, s := range pieces {
		switch {
		case s.first == s.next && s.files == nil: // the end of the sequence
		case s.files == nil:
			first, err := j.client.First(ctx, j.source.Topic, kafka.Range{Partition: p.number, From: s.first, To: min(s.next, p.held.To)})
			if first != nil || err != nil {
				return first != nil && !first.Time.IsZero() && first.Time.Before(j.source.From), err
			}
		case s.early && counted(s):
			m, err := measure(ctx, p.archive, s.files...)
			return m.firstTime.Before(j.source.From), err
		case s.early || counted(s):
			return s.early, nil
		}
	}
	return false, nil
}

// passedOver returns a hole if the source has records that earlier runs could not read, and have gone past.
//
// A replay never goes back, so this happens when --archive is added to a partition that has begun.
// --skip-holes is then needed until the partition has got a further record.
func (j *Job) passedOver(p *part) []hole {
	first := p.oldest()
	upTo := func(next int64, format string) []hole {
		return []hole{{first: first, next: next, text: fmt.Sprintf(format, j.source.Topic, p.number, j.target, first, next-1),
			remedy: newTarget + ", or go on without those records with --skip-holes"}}
	}
	mayBeCompacted := j.compacted || p.live == nil
	switch {
	case mayBeCompacted && p.archive != nil && !p.saved.Archived && first < p.saved.Next:
		return upTo(p.saved.Next, "%s/%d may have lost records to compaction, and %s got offsets %d to %d without the archive")
	case first < p.first:
		return upTo(p.first, "%s/%d: %s began behind offsets %d to %d, which the source now has")
	}
	return nil
}

// expired reports whether the files of a hole expired before the time range. A quiet partition has no record
// to show that, but expiry is one rule for the topic, so any file that was stored before the range does.
// S3 removes one day's objects in no fixed order, hence the margin.
func (j *Job) expired(p *part, h hole) bool {
	early := func(f partitions.File) bool { return !f.Stored.IsZero() && j.source.From.Sub(f.Stored) >= 24*time.Hour }
	older := func(q *part) bool { return q.archive != nil && slices.ContainsFunc(q.archive.Files, early) }
	return p.saved.Source == nil && p.archive != nil && h.next <= p.archive.Expired() && slices.ContainsFunc(j.all, older)
}

// refuseHoles only warns with --skip-holes.
//
// A loss that evctl archive --accept-loss has recorded is only a warning too.
func (j *Job) refuseHoles(holes []hole) error {
	// The largest come first, so that a missing file stands out among transaction markers.
	slices.SortStableFunc(holes, func(a, b hole) int { return cmp.Compare(b.next-b.first, a.next-a.first) })
	if shown := 20; len(holes) > shown {
		holes = append(holes[:shown], hole{text: fmt.Sprintf("%d more holes have at most %d offsets each", len(holes)-shown, holes[shown].next-holes[shown].first)})
	}
	remedy := "name an archive that has the offsets with --archive"
	if j.archived {
		remedy = "restore the files, archive the topic if the offsets were never archived"
	}
	remedy += ", or choose a time range beside the hole; --skip-holes goes on without the offsets, " +
		"which in a sink's archive may be those of transaction markers or compacted records"
	var refusals []error
	for _, h := range holes {
		if j.skipHoles {
			j.warn("%s", h.text)
		} else {
			refusals = append(refusals, refuse(cmp.Or(h.remedy, remedy), "%s", h.text))
		}
	}
	return errors.Join(refusals...)
}
