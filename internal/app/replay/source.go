package replay

import (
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

const recreated = "the topic was deleted and created again, or truncated, or the archive is another cluster's: pass --archive-only, or leave out --archive"

// findSource lists the partitions of the archive and of the topic. The archive comes first, so
// that it cannot have grown past the topic's end.
func (j *Job) findSource(ctx context.Context, c Cluster) error {
	archived, err := j.listArchive(ctx, c.Archive)
	if err != nil {
		return err
	}
	j.archived, j.ordered, j.complete = len(archived) > 0, c.AssumeOrdered, c.AssumeComplete
	j.headers, j.acceptedHeaders = c.Headers, c.AcceptedHeaders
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
		j.parts[a.Number].archive, a.Headers = a, c.Headers
		if n := len(a.Files); n > 0 && j.topicID == "" {
			about, err := a.About(a.Files[n-1])
			if err != nil {
				return err
			}
			j.topicID = about.TopicID
		}
	}
	j.width = len(j.parts)
	return nil
}

// findCompaction asks the brokers only for a replay that has or had an archive, because the question needs a further permission.
func (j *Job) findCompaction(ctx context.Context) error {
	if j.all[0].live == nil || !j.archived && !slices.ContainsFunc(j.all, func(p *part) bool { return p.saved.Archived }) {
		return nil
	}
	config, err := j.client.Config(ctx, j.source.Topic)
	j.compacted = config.Compacted
	return err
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
			{first: all.From, next: from},
			{first: from, next: to, wanted: true, events: to - from},
			{first: to, next: all.To, wanted: true},
		}})
	}
	var held []kafka.Held
	j.topicID, held, err = j.client.Held(ctx, j.source.Topic)
	for i := range min(len(held), len(j.parts)) {
		j.parts[i].held = held[i]
	}
	return err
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
