package replay

import (
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl/internal/app/partitions"
)

// An openEnd is an end of a partition's archive beyond which records may be missing without a hole to show it.
type openEnd string

const (
	openStart     openEnd = "the archive does not begin at offset 0, and nothing shows whether a first file has expired or is missing"
	openLast      openEnd = "nothing shows where the archive ends, so a last file or a partition may be missing"
	openCompacted openEnd = "a last file of the archive may be missing, and the topic has only what compaction has left"
	openRange     openEnd = "the archive may end before source.to, because its last record is earlier"
)

// openEnds returns the open ends of what is left to copy of a sequence. Only the marks of evctl archive,
// or a topic that has all its records, show that no file is missing at an end.
func (j *Job) openEnds(ctx context.Context, p *part, all []piece) (ends []openEnd, err error) {
	marked := p.archive != nil && p.archive.Layout == partitions.Own && !p.archive.Unbounded()
	if !marked && p.archive != nil && p.saved.Source == nil && p.first > 0 {
		ends = append(ends, openStart)
	}
	behindFiles := func(s piece) bool { return s.files == nil && s.next > p.archived }
	var end openEnd
	var tail hole
	switch {
	case p.live == nil && !marked: // whatever the time range, since a whole partition may be missing
		return append(ends, openLast), nil
	case p.live == nil && !j.source.To.IsZero():
		end, tail = openRange, hole{before: all}
	case j.compacted && !marked && slices.ContainsFunc(p.pieces, behindFiles):
		i := slices.IndexFunc(all, behindFiles)
		end, tail = openCompacted, hole{before: all[:i], after: all[i:]}
	default:
		return ends, nil
	}
	if outside, err := j.endsBefore(ctx, p, tail); outside || err != nil {
		return ends, err
	}
	return append(ends, end), nil
}

// refuseOpenEnds only warns with --assume-complete or --skip-holes.
func (j *Job) refuseOpenEnds() error {
	const remedy = "check that the archive lacks no file there, as by the bucket's versions or the sink's committed offsets, and pass --assume-complete"
	var refusals []error
	for _, end := range []openEnd{openStart, openLast, openCompacted, openRange} {
		numbers := j.numbers(func(p *part) bool { return slices.Contains(p.open, end) })
		switch {
		case numbers == "":
		case j.complete || j.skipHoles:
			j.warn("%s/%s: %s", j.source.Topic, numbers, end)
		default:
			refusals = append(refusals, refuse(remedy, "%s/%s: %s", j.source.Topic, numbers, end))
		}
	}
	return errors.Join(refusals...)
}
