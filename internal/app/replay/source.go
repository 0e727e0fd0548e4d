package replay

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

const whole = "; evctl archive keeps whole records"

const recreated = "the topic was deleted and created again, or truncated, or the archive is another cluster's: pass --archive-only, or leave out --archive"

// findSource lists the partitions of the archive and of the topic. The archive comes first, so
// that it cannot have grown past the topic's end.
func (j *Job) findSource(ctx context.Context, c Cluster) error {
	archived, err := j.listArchive(ctx, c.Archive)
	if err != nil {
		return err
	}
	j.archived = len(archived) > 0
	if !c.ArchiveOnly {
		err = j.findTopic(ctx)
	}
	if errors.Is(err, kafka.ErrUnknownTopic) {
		return usage.Wrap(err, "check source.topic and the user's permissions; --archive-only replays the archive of a deleted topic")
	} else if err != nil {
		return err
	}
	for _, a := range archived {
		const most = 1 << 16
		for c.ArchiveOnly && len(j.parts) <= int(min(a.Number, most)) {
			j.parts = append(j.parts, &part{number: int32(len(j.parts))})
		}
		if int(a.Number) >= len(j.parts) {
			return refuse(recreated, "the archive has partition %d, but %s has only %d partitions", a.Number, j.source.Topic, len(j.parts))
		}
		if a.Interleaved() {
			return refuse("have the sink partition by time only"+whole, "the files of %s/%d are spread over folders by a field of the records, so their order is lost", a.Topic, a.Number)
		}
		j.parts[a.Number].archive = a
		if n := len(a.Files); n > 0 && j.topicID == "" {
			about, err := a.About(a.Files[n-1])
			if err != nil {
				return err
			}
			j.topicID = about.TopicID
		}
	}
	j.all, j.width = j.parts, len(j.parts)
	if j.archived && !c.ArchiveOnly {
		config, err := j.client.Config(ctx, j.source.Topic)
		j.compacted = config.Compacted
		return err
	}
	return nil
}

func (j *Job) listArchive(ctx context.Context, address string) (found []*partitions.Partition, err error) {
	topic := j.source.Topic
	if address == "" {
		return nil, nil
	}
	b, err := bucket.Open(ctx, address)
	if err != nil {
		return nil, err
	}
	for _, dir := range []string{topic, "topics/" + topic, "."} { // a bucket may hold many topics
		listed, err := partitions.List(b, dir)
		if err != nil {
			return nil, err
		}
		if found = slices.DeleteFunc(listed.Partitions, func(p *partitions.Partition) bool { return p.Topic != topic }); len(found) > 0 {
			j.noteTombstones(listed.Other)
			break
		}
	}
	if len(found) == 0 {
		return nil, usage.Errorf("pass the address that evctl archive or the sink writes to", "%s holds no archive of %s", address, topic)
	}
	if first, last := found[0], found[len(found)-1]; first.Root != last.Root || first.Layout != last.Layout {
		return nil, usage.Errorf("pass the folder of one of them", "%s holds several archives of %s: %s under %s, and %s under %s", address, topic, first.Layout, first.Root, last.Layout, last.Root)
	}
	return found, nil
}

// findTopic cuts each partition in three, at the first record that reaches each end of the range.
// Times are not monotonic, so the last piece may hold records of the range too.
func (j *Job) findTopic(ctx context.Context) (err error) {
	var cuts [3][]kafka.Range
	for i, t := range []time.Time{{}, j.source.From, j.source.To} {
		if cuts[i], err = j.client.Ranges(ctx, j.source.Topic, t, time.Time{}); err != nil {
			return err
		}
	}
	for i, all := range cuts[0] {
		from, to := min(max(cuts[1][i].From, all.From), all.To), all.To
		if !j.source.To.IsZero() {
			to = min(max(cuts[2][i].From, from), to)
		}
		j.parts = append(j.parts, &part{number: all.Partition, live: []piece{
			{first: all.From, next: from, early: from > all.From},
			{first: from, next: to, wanted: true, events: to - from},
			{first: to, next: all.To, wanted: true, late: to < all.To},
		}})
	}
	var held []kafka.Held
	j.topicID, held, err = j.client.Held(ctx, j.source.Topic)
	for i := range min(len(held), len(j.parts)) {
		j.parts[i].held = held[i]
	}
	return err
}

// filePieces returns the files of a partition from its checkpoint on.
func (j *Job) filePieces(ctx context.Context, p *part) (pieces []piece, err error) {
	a, from := p.archive, p.saved.Next
	var all []piece
	var unread string // a file that may have a late record, and whose rows are not all replayed
	for i := 0; i < len(a.Files); i++ {
		f, files := a.Overlapping(i)
		i += len(files) - 1
		m, last := measured{File: f}, i+1 == len(a.Files)
		passed := f.Next == partitions.Unknown && !last && a.Files[i+1].First <= from
		if passed && !a.EndsFolder(i) {
			continue
		} else if f.Next == partitions.Unknown {
			if m, err = measure(ctx, a, f); err != nil {
				return nil, err
			}
			files = []partitions.File{m.File}
		}
		s := j.filePiece(m, files)
		// The offsets of a file without any are exact only if its rows reach the next file.
		s.byRow = m.lacks&partitions.Offsets != 0 && (last || a.Files[i+1].First != m.Next)
		if !passed || m.lacks&partitions.Order != 0 {
			all = append(all, s)
		}
		inTopic := p.live != nil && !j.compacted && max(f.First, from) >= p.live[0].first
		mayBeLate := m.lacks&partitions.Offsets != 0 && a.EndsFolder(i)
		if mayBeLate && (inTopic || p.saved.Live && f.First < from) {
			unread = a.Address(f)
		}
		if inTopic && (s.byRow || s.gaps > 0 || unread != "") { // the topic leaves no doubt
			continue
		}
		if mayBeLate && s.wanted {
			j.warn("the order of files without offsets cannot be checked across folders: a late record may be replayed too early, or hide a missing file")
		}
		switch {
		case passed && s.next <= from:
			continue
		case s.byRow && f.First < from && !p.saved.ByRow:
			return nil, refuse(newTarget, "%s/%d resumes at offset %d, but %s has no offsets, so that place is unknown", j.target, p.number, from, a.Address(f))
		case unread != "" && s.next > from:
			return nil, refuse(newTarget, "%s/%d resumes at offset %d, but %s has no offsets, and may have a late record from behind that place", j.target, p.number, from, unread)
		}
		// A row's count is at most its offset, so the rows counted before the topic's start have all that the topic lacks.
		if (s.byRow || mayBeLate) && p.live != nil && !j.compacted && p.live[0].first < s.next {
			s, unread = s.cut(s.first, p.live[0].first), a.Address(f)
		}
		pieces = append(pieces, s)
	}
	return pieces, j.checkFiles(a, all, from)
}

func (j *Job) filePiece(f measured, files []partitions.File) piece {
	s := piece{first: f.First, next: f.Next, files: files, lacks: f.lacks, gaps: f.gaps, wanted: true, events: f.Next - f.First}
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
	left := func(s piece) bool { return s.wanted && (s.next > from || s.byRow) }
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
		if about.Lacks |= s.lacks; !left(s) && (s.first >= end || s.next <= files[oldest].first) {
			about.Lacks &= partitions.Times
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
	case lacks&(partitions.Keys|partitions.Bytes) != 0:
		return refuse("have the sink store keys, and values as bytes"+whole, "%s cannot be replayed: it lacks the records' %s", a.Address(f), lacks&(partitions.Keys|partitions.Bytes))
	case lacks&partitions.Times != 0 && !(j.source.From.IsZero() && j.source.To.IsZero()):
		return refuse("remove source.from, source.to and start_from_snapshot"+whole, "%s lacks the records' timestamps, so no time range can be chosen", a.Address(f))
	case lacks&partitions.Order != 0:
		return refuse("replay from the topic, or from the files of evctl archive", "%s overlaps a file with other records, as after a late record or in a topic that was created again, so their order is lost", a.Address(f))
	case lacks&partitions.Encoding != 0:
		return refuse("have the sink store keys and values as bytes in Avro or Parquet, or use evctl archive", "%s does not show how its keys or values are encoded", a.Address(f))
	}
	if about.Lacks&partitions.Headers != 0 {
		j.warn("the sink has not stored headers, so archived records are replayed without theirs")
	}
	if about.Lacks&partitions.Form != 0 {
		j.warn("archived values and headers are replayed as the sink's JSON has them, which may differ from the topic's bytes")
	}
	return nil
}

func differ(id, other string) bool { return id != "" && other != "" && id != other }

// read calls each for the records from the checkpoint on, in the pieces that choose accepts.
func (j *Job) read(ctx context.Context, p *part, choose func(piece) bool, each func(kafka.Record) error) error {
	from := p.saved.Next
	for _, s := range p.pieces {
		var err error
		switch s.first = max(s.first, from); {
		case s.first >= s.next || !choose(s):
		case s.files != nil:
			err = j.readFiles(ctx, p.archive, s, each)
		default:
			err = j.client.Read(ctx, j.source.Topic, []kafka.Range{{Partition: p.number, From: s.first, To: s.next}},
				func(ctx context.Context, r *kafka.Reader) error { return drain(ctx, r.Next, each) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (j *Job) readFiles(ctx context.Context, a *partitions.Partition, s piece, each func(kafka.Record) error) error {
	reader, checked := a.Read(s.files, s.first), ""
	defer reader.Close()
	return drain(ctx, reader.Next, func(r kafka.Record) error {
		if f, _ := reader.Place(); f.Name != checked {
			if err := j.checkFile(a, f, reader.About()); err != nil {
				return err
			}
			checked = f.Name
		}
		if r.Offset < s.first || r.Offset >= s.next { // a file without offsets is returned whole
			return nil
		}
		return each(r)
	})
}

func drain(ctx context.Context, next func() (kafka.Record, error), each func(kafka.Record) error) error {
	for ctx.Err() == nil {
		record, err := next()
		if err == io.EOF {
			return nil
		} else if err == nil {
			err = each(record)
		}
		if err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}
