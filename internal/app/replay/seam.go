package replay

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/rfc/quarantine"
)

// checkSeams refuses a topic that does not continue the archive or the target. A topic id does
// not show that: a truncated topic keeps its id, and some files and brokers have none.
func (j *Job) checkSeams(ctx context.Context) error {
	err := eachPartition(j.parts, func(_ int, p *part) error {
		if p.live == nil {
			return nil
		}
		return cmp.Or(j.checkArchive(ctx, p), j.checkOrigin(ctx, p))
	})
	return cmp.Or(context.Cause(ctx), err)
}

// checkArchive passes over a damaged file, which stops its partition if the run needs it.
//
// The comparison refuses a header that a sink has changed, as its default converter turns 007 into 7.
// --accept-changed-headers passes such a header, unless the header holds the event's id and the
// quarantine list has entries.
func (j *Job) checkArchive(ctx context.Context, p *part) error {
	if p.archive == nil {
		return nil
	}
	c, err := p.archive.Compare(ctx, partitions.Live{Held: p.held, Client: j.client, Topic: j.source.Topic, TopicID: j.topicID}, func(partitions.File) bool { return false }, func() {})
	idAt := slices.IndexFunc(c.Changed, quarantine.NamesEvent)
	refused := slices.DeleteFunc(slices.Clone(c.Changed), func(name string) bool { return slices.Contains(j.acceptedHeaders, name) })
	switch {
	case err != nil:
	case c.Differs != "":
		return refuse(recreated, "%s/%d: %s", j.source.Topic, p.number, c.Differs)
	case idAt >= 0 && len(j.quarantine.watched) > 0: // the header may give the id of older records, even if not of the compared ones
		return refuse(partitions.SettingsHint+"; if the flags are right, only the records that the topic still has can be replayed under the quarantine list",
			"%s/%d: the archive's header %q is not the topic's, so the quarantine could miss an event", j.source.Topic, p.number, c.Changed[idAt])
	case len(refused) > 0:
		return refuse(partitions.SettingsHint+"; if the flags are right, and consumers can use the archive's values, name those headers in --accept-changed-headers",
			"%s/%d: some of the archive's headers are not the topic's: %.500q", j.source.Topic, p.number, strings.Join(refused, ","))
	case c.Converted:
		j.warn("%s/%d has other keys, values or headers than its archive: the sink converts records, or the topic was created again", j.source.Topic, p.number)
	case !c.Confirmed && len(p.archive.Files) > 0 && p.held.From < p.held.End:
		j.warn("nothing shows that %s/%d continues its archive: they have no topic id and no record in common that can be compared", j.source.Topic, p.number)
	}
	return err
}

// An origin is the place of a replayed record in the source. Its time is zero if unknown.
type origin struct {
	offset int64
	time   time.Time
}

func originOf(r kafka.Record) origin {
	offset, noOffset := strconv.ParseInt(string(r.Header(offsetHeader)), 10, 64)
	millis, noTime := strconv.ParseInt(string(r.Header(timeHeader)), 10, 64)
	if noOffset != nil || noTime != nil {
		return origin{}
	}
	return origin{offset, time.UnixMilli(millis)}
}

// checkOrigin compares only the time of the target's last record, because a stub or a correction has
// other bytes than the source. Seconds are compared, which a sink keeps too.
func (j *Job) checkOrigin(ctx context.Context, p *part) error {
	o := p.saved.origin
	if o.time.IsZero() || p.saved.CountedFrom != nil || o.offset < p.held.From || o.offset >= p.held.To {
		return nil
	}
	now, err := j.client.Last(ctx, j.source.Topic, kafka.Range{Partition: p.number, From: o.offset, To: o.offset + 1})
	if err != nil || now == nil || now.Time.Unix() == o.time.Unix() { // compaction may have removed the record
		return err
	}
	return refuse(newTarget, "%s/%d now has another record at offset %d than the one that %s got: the topic was truncated, or created again", j.source.Topic, p.number, o.offset, j.target)
}
