package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
)

// A part is one partition of a replay.
type part struct {
	number  int32
	archive *partitions.Partition // nil without files
	live    []piece               // of the topic; none if it is not read
	held    kafka.Held            // by the topic

	first    int64 // where a replay into an empty target begins
	archived int64 // the archive should have the offsets before it

	pieces   []piece // from the checkpoint on; ascending and disjoint
	estimate int64   // of all events, those before the checkpoint included
	lacking  bool    // a hole may have had events of the time range

	saved checkpoint // the latest in the target; Job.mu guards it during a run
}

// topicFrom returns the first offset that the topic has, and the greatest number if the topic is not read.
func (p *part) topicFrom() int64 {
	if p.live == nil {
		return math.MaxInt64
	}
	return p.live[0].first
}

// A piece is the offsets from first up to next in the archive, or else in the topic.
type piece struct {
	first, next int64
	files       []partitions.File // several only if files of evctl archive overlap
	lacks       partitions.Parts  // known only of a sink's file
	gaps        int64             // offsets without a record in a sink's file, which another file may have had
	wanted      bool              // it may hold records of the time range
	events      int64             // about so many
	early, late bool              // it holds a record before the range; one after the range
}

// byRow reports whether the offsets of a piece are counts of rows, which may be too low.
func (s piece) byRow() bool { return s.lacks&partitions.Offsets != 0 }

// share returns part/whole of n, rounded up.
func share(n, part, whole int64) int64 {
	return int64(math.Ceil(float64(n) * float64(max(part, 0)) / float64(max(whole, 1))))
}

// resume gives each partition its checkpoint. Without the topic, the checkpoints
// also show partitions of which the archive has no file.
func (j *Job) resume(saved []checkpoint) {
	for (j.parts == nil || j.parts[0].live == nil) && len(j.parts) < widthOf(saved) {
		j.parts = append(j.parts, &part{number: int32(len(j.parts))})
	}
	for i, p := range j.parts[:min(len(j.parts), len(saved))] {
		p.saved = saved[i]
	}
	j.all, j.width = j.parts, len(j.parts)
}

// plan lays out each partition from its checkpoint on.
func (j *Job) plan(ctx context.Context, skipHoles bool) error {
	var holes []hole
	for _, p := range j.parts {
		if p.first = j.start(p); p.first < p.saved.First {
			text := fmt.Sprintf("%s/%d: the archive has offsets %d to %d, but %s began behind them", j.source.Topic, p.number, p.first, p.saved.First-1, j.target)
			if !skipHoles {
				return refuse(newTarget+", or go on without them with --skip-holes", "%s", text)
			}
			j.warn("%s", text)
		}
		all, err := j.sequence(ctx, p)
		if err != nil {
			return err
		}
		var beside []hole
		for _, h := range j.layOut(p, all) {
			outside, err := j.outside(ctx, p, h)
			switch {
			case err != nil:
				return err
			case outside && h.first == 0: // what has expired
			case outside:
				beside = append(beside, h)
			case p.accepted(h):
				j.warn("%s; the loss was accepted", h.text)
			case j.expired(p, h):
				j.warn("%s; they are taken as expired, because the archive still has files from before the time range", h.text)
			default:
				holes, p.lacking = append(holes, h), true
			}
		}
		if len(beside) > 0 {
			j.warn("%s; the records beside them are outside the time range; such holes in the partition: %d", beside[0].text, len(beside))
		}
	}
	if err := j.checkSeams(ctx); err != nil {
		return err
	}
	// The largest come first, so that a missing file stands out among transaction markers.
	slices.SortStableFunc(holes, func(a, b hole) int { return cmp.Compare(b.next-b.first, a.next-a.first) })
	if shown := 20; len(holes) > shown {
		holes = append(holes[:shown], hole{text: fmt.Sprintf("%d more holes have at most %d offsets each", len(holes)-shown, holes[shown].next-holes[shown].first)})
	}
	remedy := "name an archive that has the offsets with --archive"
	if j.archived {
		remedy = "restore the files, archive the topic if the offsets were never archived"
	}
	var refusals []error
	for _, h := range holes {
		if skipHoles {
			j.warn("%s", h.text)
		} else {
			refusals = append(refusals, refuse(remedy+", or choose a time range beside the hole; --skip-holes goes on without the offsets, "+
				"which in a sink's archive may be those of transaction markers or compacted records", "%s", h.text))
		}
	}
	return errors.Join(refusals...)
}

// A hole is offsets that are neither in the archive nor in the topic.
type hole struct {
	first, next   int64
	text          string
	before, after []piece
}

// accepted reports whether an operator has recorded the loss of a whole hole.
func (p *part) accepted(h hole) bool {
	return p.archive != nil && slices.ContainsFunc(p.archive.Holes(), func(a partitions.Hole) bool { return a.Accepted && a.From <= h.first && h.next <= a.To })
}

// sequence returns the files of a partition, the topic's pieces wherever no file is, and an empty piece at the end.
func (j *Job) sequence(ctx context.Context, p *part) (all []piece, err error) {
	var files []piece
	var end, at int64
	if p.archive != nil {
		if files, err = j.filePieces(ctx, p); err != nil {
			return nil, err
		}
		_, end = p.archive.Span() // a recorded loss may come last
		if p.archived = end; len(files) > 0 {
			p.archived = max(end, files[len(files)-1].next)
		}
	} else {
		p.archived = math.MaxInt64
	}
	if j.compacted && p.archive != nil && p.archive.Layout != partitions.Own {
		j.warn("behind the last file of the sink, %s has only what compaction has left, and a missing last file would go unnoticed", j.source.Topic)
	}
	switch {
	case p.live != nil:
		if end = p.live[len(p.live)-1].next; p.saved.Next > end {
			return nil, refuse(newTarget, "%s/%d has come to offset %d, but %s/%d ends before offset %d", j.target, p.number, p.saved.Next, j.source.Topic, p.number, end)
		}
	case len(files) == 0:
		j.warn("the archive has no file of %s/%d", j.source.Topic, p.number)
	case !j.source.To.IsZero() && !slices.ContainsFunc(files, func(s piece) bool { return s.late }):
		j.warn("the archive of %s/%d has no record from source.to on, so it may end before the time range does", j.source.Topic, p.number)
	}
	if p.saved.unfinished() { // an earlier run has read a record there
		end = max(end, p.saved.Next+1)
	}
	for _, f := range append(files, piece{first: end, next: end}) {
		for _, s := range p.live {
			if s = s.cut(at, f.first); s.first < s.next {
				all = append(all, s)
			}
		}
		all, at = append(all, f), max(at, f.next)
	}
	return all, nil
}

// cut returns what a piece has from first up to next.
func (s piece) cut(first, next int64) piece {
	first, next = max(first, s.first), min(next, s.next)
	s.first, s.next, s.events = first, next, share(s.events, next-first, s.next-s.first)
	return s
}

// layOut takes from a sequence the pieces that are left to copy.
func (j *Job) layOut(p *part, all []piece) (holes []hole) {
	at := p.saved.Next
	if p.saved.Source == nil {
		if at = p.first; at > 0 {
			j.warn("%s/%d is replayed from offset %d, the oldest that is kept", j.source.Topic, p.number, at)
		}
	}
	p.estimate = p.saved.Events
	for i, s := range all {
		if s.first > at {
			where := "in the archive"
			if !j.archived {
				where = "in the topic, and there is no --archive"
			} else if s.files == nil && p.live != nil {
				where = "between the archive and the topic"
			}
			holes = append(holes, hole{at, s.first, fmt.Sprintf("%s/%d: offsets %d to %d are missing %s", j.source.Topic, p.number, at, s.first-1, where), all[:i], all[i:]})
		}
		if h := j.holeIn(p, s); h.text != "" && s.next > at {
			switch { // a file's last record may be a late one, and the topic's records may not lie before the missing ones
			case counted(s):
			case s.files != nil:
				h.before, h.after = all[:i+1], all[i+1:]
			default:
				h.before, h.after = all[:i], all[i+1:]
			}
			holes = append(holes, h)
		}
		if s = s.cut(at, s.next); s.first < s.next {
			p.pieces, p.estimate = append(p.pieces, s), p.estimate+s.events
		}
		at = max(at, s.next)
	}
	return holes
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
		if !counted(h.after[i]) {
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

// start returns the offset from which nothing may be missing. Without source.from, that is the
// oldest that is kept.
func (j *Job) start(p *part) (offset int64) {
	switch {
	case !j.source.From.IsZero():
	case p.archive != nil:
		offset, _ = p.archive.Span()
		offset = min(offset, p.topicFrom())
	case !j.archived || p.saved.Source != nil:
		offset = p.topicFrom()
	}
	return offset
}
