package replay

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
)

const whole = "; evctl archive keeps whole records"

// filePieces returns the files of a partition. It leaves out a file that is in doubt if the topic has the
// file's records. It measures every file of a sink, because a rewritten file may end behind later ones.
//
// The rows of a file without offsets are counted from its first offset. If the count may be too low, the
// topic is read instead, unless it is compacted. Records may repeat where the two sources meet. The
// topic is also read in place of a file that lacks the keys or headers that other files have. Where that
// is not possible, missing keys are refused, and missing headers are a hole or an open end.
func (j *Job) filePieces(ctx context.Context, p *part) (pieces []piece, err error) {
	a, standIn := p.archive, p.topicFrom() // the topic stands in for files from this offset on
	if j.compacted {
		standIn = math.MaxInt64
	}
	var all []piece
	for i := 0; i < len(a.Files); i++ {
		f, files := a.Overlapping(i)
		i += len(files) - 1
		m, following := measured{File: f}, int64(math.MaxInt64)
		if i+1 < len(a.Files) {
			following = a.Files[i+1].First
		}
		if f.Next == partitions.Unknown {
			if m, err = measure(ctx, a, f); err != nil {
				return nil, err
			}
			files = []partitions.File{m.File}
		}
		s, inTopic := j.filePiece(m, files), max(f.First, p.saved.Next) >= standIn
		if s.byRow() {
			if p.saved.covers(s, following) {
				continue
			}
			if err := j.checkCount(p, s); err != nil && inTopic {
				continue
			} else if err != nil {
				return nil, cmp.Or(j.checkFile(a, f, partitions.About{Lacks: s.lacks, Doubt: s.doubt}), err)
			}
		}
		if inTopic {
			s.lacks &^= f.Unpaired
		}
		all = append(all, s)
		inexact := s.byRow() && s.next != following
		switch {
		case inTopic && (inexact || s.gaps > 0 || f.Unpaired != 0): // the topic is read instead
		case inexact: // a row's count is at most its offset, so the cut keeps all that the topic lacks
			pieces = append(pieces, s.cut(s.first, standIn))
		default:
			pieces = append(pieces, s)
		}
	}
	return pieces, j.checkFiles(a, all, p.saved.Next)
}

// checkCount refuses a file without offsets whose rows cannot be counted in place of offsets.
//
// A sink may put a late record into the open file of an earlier folder, and that record can make up the
// count for a missing file. --assume-ordered states that there is no such record. That holds if the sink
// keeps a partition in one folder, chooses folders by the wall clock, or closes its file when the folder
// changes. Confluent's sink closes the file with rotate.interval.ms, unless
// rotate.file.on.partition.change is off.
func (j *Job) checkCount(p *part, s piece) error {
	switch name := p.archive.Address(s.files[0]); {
	case s.first < p.saved.known():
		return refuse(newTarget, "%s/%d resumes at offset %d, but %s has no offsets, so that place is unknown", j.target, p.number, p.saved.Next, name)
	case !j.ordered && p.archive.MayHoldLate(s.files[0]):
		return refuse("pass --assume-ordered if the sink keeps a partition in one folder, chooses folders by the wall clock, or closes its file "+
			"when the folder changes; otherwise replay what the topic has into a new target_topic, without --archive",
			"%s has no offsets, and lies in a folder by time or by field, so a late record could hide a missing file", name)
	}
	return nil
}

func (j *Job) filePiece(f measured, files []partitions.File) piece {
	s := piece{first: f.First, next: f.Next, files: files, lacks: f.lacks, doubt: f.doubt, gaps: f.gaps, wanted: true, events: f.Next - f.First}
	s.early, s.late = !j.source.From.IsZero() && f.MinTime.Before(j.source.From), !j.source.To.IsZero() && !f.MaxTime.Before(j.source.To)
	if s.early || s.late {
		oldest, newest := f.MinTime.UnixMilli(), f.MaxTime.UnixMilli()+1
		inside := min(newest, cmp.Or(j.source.To, time.UnixMilli(newest)).UnixMilli()) - max(oldest, j.source.From.UnixMilli())
		s.events = share(s.events, inside, newest-oldest)
		s.wanted, s.early = inside >= 0, s.early && oldest > 0 // a file without records has the time 0
	}
	return s
}

// checkFiles checks the files that are left to copy, and those among their offsets, which would hide
// their records. Any other file needs only its times and the topic's id.
func (j *Job) checkFiles(a *partitions.Partition, files []piece, from int64) (err error) {
	left := func(s piece) bool { return s.wanted && s.next > from }
	oldest, end := slices.IndexFunc(files, left), int64(0)
	for _, s := range files {
		if left(s) {
			end = max(end, s.next)
		}
	}
	for i, s := range files {
		var about partitions.About
		if i == oldest || i == len(files)-1 { // one of the two shows a topic that was created again
			if about, err = a.About(s.files[0]); err != nil {
				return err
			}
		}
		if about.Lacks, about.Doubt = s.lacks, s.doubt; !left(s) && (s.first >= end || s.next <= files[oldest].first) {
			about.Lacks, about.Doubt = s.lacks&partitions.Times, partitions.Doubt{}
		}
		if err := j.checkFile(a, s.files[0], about); err != nil {
			return err
		}
	}
	return nil
}

// checkFile refuses a file of another topic, and one that lacks what the request needs.
func (j *Job) checkFile(a *partitions.Partition, f partitions.File, about partitions.About) error {
	switch lacks := about.Lacks; {
	case differ(about.TopicID, j.topicID):
		return refuse(recreated, "%s is of the topic with id %s, but %s has id %s", a.Address(f), about.TopicID, j.source.Topic, j.topicID)
	case lacks&f.Unpaired&partitions.Keys != 0:
		return refuse("restore that file; or replay a copy of the archive that lacks these values and their headers too, with --skip-holes", "%s has no file of keys beside it, as other files have", a.Address(f))
	case lacks&(partitions.Keys|partitions.Bytes) != 0:
		return refuse("have the sink store keys, and values as bytes"+whole, "%s cannot be replayed: it lacks the records' %s", a.Address(f), lacks&(partitions.Keys|partitions.Bytes))
	case lacks&partitions.Times != 0 && !(j.source.From.IsZero() && j.source.To.IsZero()):
		return refuse("remove source.from, source.to and start_from_snapshot"+whole, "%s lacks the records' timestamps, so no time range can be chosen", a.Address(f))
	case lacks&partitions.Order != 0:
		return refuse("replay from the topic, or from the files of evctl archive", "%s overlaps a file with other records, as after a late record or in a topic that was created again, so their order is lost", a.Address(f))
	case lacks&partitions.Encoding != 0:
		return refuse("have the sink store keys and values as bytes in Avro, with ByteArrayConverter for headers too, or use evctl archive", "%s does not show how its keys or values are encoded", a.Address(f))
	case about.Doubt.Cause != "":
		return refuse(about.Doubt.Remedy, "%s: %s", a.Address(f), about.Doubt.Cause)
	}
	if about.Lacks&^f.Unpaired&partitions.Headers != 0 {
		j.warn("the sink has not stored headers, so archived records are replayed without theirs")
	}
	if about.Lacks&partitions.Form != 0 {
		j.warn("archived values and headers have passed the sink's converters, so they may differ from the topic's bytes")
	}
	return nil
}
