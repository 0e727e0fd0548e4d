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
	openHeaders   openEnd = "a file of headers may be missing beside the first files, unless the sink began to store headers later"
	openLast      openEnd = "nothing shows where the archive ends, so a last file or a partition may be missing"
	openCompacted openEnd = "a last file of the archive may be missing, and the topic has only what compaction has left"
	openRange     openEnd = "the archive may end before source.to, because its last record is earlier"
)

func (e openEnd) remedy() string {
	if e == openRange {
		return "run evctl archive again, leave out --archive-only, or choose an earlier source.to; if the topic has had no further record of the time range, pass --assume-complete"
	}
	return "check that the archive lacks no file there, as by the bucket's versions or the sink's committed offsets, and pass --assume-complete"
}

// openEnds returns the open ends of what is left to copy of a sequence. Only the marks of evctl archive,
// or a topic that has all its records, show that no file is missing at an end.
//
// These ends are open in an archive without marks:
//
//   - the start, if the request has no source.from and the partition does not begin at offset 0;
//   - the end, with --archive-only;
//   - the end, if a compacted topic is read behind the last file, and that file ends before source.to;
//   - the start, if the first files of Confluent's sink lack the files of headers that other files have.
//
// With marks, the end is open under --archive-only if the last record is earlier than source.to.
func (j *Job) openEnds(ctx context.Context, p *part, all []piece) (ends []openEnd, err error) {
	own := p.archive != nil && p.archive.Layout == partitions.Own
	marked, hasBeginning := own && !p.archive.Unbounded(), own && p.archive.Expired() == 0
	if !marked && !hasBeginning && p.archive != nil && p.saved.Source == nil && p.first > 0 {
		ends = append(ends, openStart)
	}
	beforeHeaders := func(s piece) bool {
		return s.files != nil && s.files[0].Unpaired&^s.files[0].Lost&partitions.Headers != 0
	}
	if slices.ContainsFunc(p.pieces, beforeHeaders) {
		ends = append(ends, openHeaders)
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
	var refusals []error
	for _, end := range []openEnd{openStart, openHeaders, openLast, openCompacted, openRange} {
		numbers := j.numbers(func(p *part) bool { return slices.Contains(p.open, end) })
		switch {
		case numbers == "":
		case j.complete || j.skipHoles:
			j.warn("%s/%s: %s", j.source.Topic, numbers, end)
		default:
			refusals = append(refusals, refuse(end.remedy(), "%s/%s: %s", j.source.Topic, numbers, end))
		}
	}
	return errors.Join(refusals...)
}
