package replay

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
)

// A part is one partition of a replay.
type part struct {
	number  int32
	archive *partitions.Partition // nil without files
	live    []piece               // of the topic; none if it is not read
	held    kafka.Held            // by the topic

	first    int64 // where its replay begins or began
	archived int64 // the archive should have the offsets before it

	pieces   []piece // from the checkpoint on; ascending and disjoint
	estimate int64   // of all events, those before the checkpoint included
	open     []openEnd
	lacking  bool // events of the time range may lie in a hole, or beyond an open end

	overtaken bool       // another run has advanced it since the plan
	saved     checkpoint // the latest in the target; Job.mu guards it during a run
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
	doubt       partitions.Doubt  // likewise
	gaps        int64             // offsets without a record in a sink's file, which another file may have had
	wanted      bool              // it may hold records of the time range
	events      int64             // about so many
	early, late bool              // its files hold a record before the range; one after the range
}

// byRow reports whether the offsets of a piece are counts of rows, which may be too low.
func (s piece) byRow() bool { return s.lacks&partitions.Offsets != 0 }

// share returns part/whole of n, rounded up.
func share(n, part, whole int64) int64 {
	return int64(math.Ceil(float64(n) * float64(max(part, 0)) / float64(max(whole, 1))))
}

// plan lays out each partition from its checkpoint on.
func (j *Job) plan(ctx context.Context) error {
	if err := j.findCompaction(ctx); err != nil {
		return err
	}
	var all []hole
	for _, p := range j.parts {
		holes, err := j.planPart(ctx, p)
		if err != nil {
			return err
		}
		p.lacking = len(holes) > 0 || len(p.open) > 0 && !j.complete
		all = append(all, slices.Concat(j.passedOver(p), holes)...)
	}
	if err := j.checkSeams(ctx); err != nil {
		return err
	}
	return errors.Join(j.refuseHoles(all), j.refuseOpenEnds())
}

// planPart lays out one partition, and returns the holes that may have had events of the time range.
func (j *Job) planPart(ctx context.Context, p *part) (holes []hole, err error) {
	all, err := j.sequence(ctx, p)
	if err != nil {
		return nil, err
	}
	var beside []hole
	for _, h := range j.layOut(p, all) {
		outside, err := j.outside(ctx, p, h)
		switch {
		case err != nil:
			return nil, err
		case outside && h.first == 0: // what has expired
		case outside:
			beside = append(beside, h)
		case p.accepted(h):
			j.warn("%s; the loss was accepted", h.text)
		case j.expired(p, h):
			j.warn("%s; they are taken as expired, because the archive still has files from before the time range", h.text)
		default:
			holes = append(holes, h)
		}
	}
	if len(beside) > 0 {
		j.warn("%s; the records beside them are outside the time range; such holes in the partition: %d", beside[0].text, len(beside))
	}
	p.open, err = j.openEnds(ctx, p, all)
	return holes, err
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
	switch {
	case p.live != nil:
		if end = p.live[len(p.live)-1].next; p.saved.Next > end {
			return nil, refuse(newTarget, "%s/%d has come to offset %d, but %s/%d ends before offset %d", j.target, p.number, p.saved.Next, j.source.Topic, p.number, end)
		}
	case len(files) == 0:
		j.warn("the archive has no file of %s/%d", j.source.Topic, p.number)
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
	at := max(p.saved.Next, p.first)
	if p.saved.Source == nil && at > 0 {
		j.warn("%s/%d is replayed from offset %d, the oldest that was kept", j.source.Topic, p.number, at)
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
			holes = append(holes, hole{first: at, next: s.first, before: all[:i], after: all[i:],
				text: fmt.Sprintf("%s/%d: offsets %d to %d are missing %s", j.source.Topic, p.number, at, s.first-1, where)})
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
