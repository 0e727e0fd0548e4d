package partitions

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/kafka"
)

// seam is how many offsets at the end of the archive may be compared with the topic.
const seam = 1000

// A Live is what the brokers hold of a partition. Ask them after the listing, so that no
// writer can make the archive look ahead of the topic.
type Live struct {
	kafka.Held
	Client         *kafka.Client
	Topic, TopicID string
}

// A Comparison says whether a topic continues its archive.
type Comparison struct {
	Differs   string   // why it does not; empty if nothing shows that
	Confirmed bool     // the two have the same topic id, or a record in common
	Converted bool     // a sink's record is the topic's only in part
	Changed   []string // the headers that a replay must not change, and that differ from the topic's; sorted
	Damaged   []Damage
}

// A Damage is a file that is listed and cannot be read.
type Damage struct {
	File
	Err error
}

// Compare goes back from the file that reaches furthest, until one is sound and has a record in common
// with the topic, or the seam has ended. It also reads each file that verify selects. It calls read behind each file.
func (p *Partition) Compare(ctx context.Context, live Live, verify func(File) bool, read func()) (c Comparison, err error) {
	files := slices.Clone(p.Files)
	slices.SortStableFunc(files, func(f, g File) int { return cmp.Compare(f.Next, g.Next) })
	_, end := p.Span()
	from := int64(Unknown)        // of the offsets to compare
	bound := int64(math.MaxInt64) // of the file's offsets; a sink's file ends where the one behind it begins
	for _, f := range slices.Backward(files) {
		if f.Next != Unknown {
			bound = f.Next
		}
		if from >= bound && !verify(f) {
			continue
		}
		t, err := p.readTail(ctx, f)
		_, unreachable := errors.AsType[*fs.PathError](err)
		switch {
		case errors.Is(err, fs.ErrNotExist): // it has expired since the listing
			continue
		case ctx.Err() != nil || unreachable || errors.Is(err, ErrNewer):
			return c, cmp.Or(ctx.Err(), err)
		}
		if read(); err != nil {
			c.Damaged = append(c.Damaged, Damage{f, err})
			continue
		}
		if t.TopicID != "" && live.TopicID != "" && t.TopicID != live.TopicID {
			return Comparison{Differs: fmt.Sprintf("the topic was recreated, or is on another cluster: its id is %s, and the archive's is %s", live.TopicID, t.TopicID)}, nil
		}
		if end = max(end, t.next); end > live.End {
			break
		}
		from, bound = max(from, t.placed-seam, live.From), f.First
		same, err := p.compareTail(ctx, live, kafka.Range{Partition: live.Partition, From: max(from, f.First), To: min(t.placed, live.To)}, t, &c)
		if err != nil || c.Differs != "" {
			return Comparison{Differs: c.Differs}, err
		}
		if same {
			from = end
		}
		c.Confirmed = c.Confirmed || same || t.TopicID != "" && t.TopicID == live.TopicID
	}
	slices.Sort(c.Changed)
	c.Changed = slices.Compact(c.Changed)
	if end > live.End {
		c.Differs = fmt.Sprintf("the topic was recreated or truncated: it ends at offset %d, and the archive at %d", live.End, end)
	}
	return c, nil
}

// A tail is the end of a file. Of a file without offsets it is the first record, which alone has a certain offset.
type tail struct {
	About
	next, placed int64                    // the offsets behind the file, and behind the tail
	records      map[int64]fingerprint    // by offset
	headers      map[int64][]kafka.Header // likewise; only of a sink
}

// readTail checks a whole file.
func (p *Partition) readTail(ctx context.Context, f File) (t tail, err error) {
	scan := func(from int64, each func(kafka.Record)) error {
		reader := p.Read([]File{f}, from)
		defer reader.Close()
		for {
			record, err := reader.Next()
			if t.About = reader.About(); err == io.EOF {
				return nil
			} else if err = cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
			each(record)
		}
	}
	t.next, t.records, t.headers = max(f.Next, f.First), map[int64]fingerprint{}, map[int64][]kafka.Header{}
	if f.Next == Unknown {
		if err := scan(0, func(r kafka.Record) { t.next = r.Offset + 1 }); err != nil {
			return t, err
		}
	}
	if t.placed = t.next; t.Lacks&Offsets != 0 {
		t.placed = min(t.next, f.First+1)
	}
	err = scan(max(t.placed-seam, 0), func(r kafka.Record) {
		if r.Offset < t.placed {
			t.records[r.Offset] = p.fingerprint(r)
			if p.Layout != Own {
				t.headers[r.Offset] = r.Headers
			}
		}
	})
	return t, err
}

// compareTail reports whether the topic has a record of the tail, and notes in c what differs. A record that only the
// archive has is no difference: compaction may have removed it. Nor is one that a sink lacks: a sink may filter.
func (p *Partition) compareTail(ctx context.Context, live Live, offsets kafka.Range, t tail, c *Comparison) (same bool, err error) {
	err = live.Client.Read(ctx, live.Topic, []kafka.Range{offsets}, func(_ context.Context, reader *kafka.Reader) error {
		for {
			record, err := reader.Next()
			if err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
			stored, has := t.records[record.Offset]
			if headers, ok := t.headers[record.Offset]; ok && t.Lacks&Headers == 0 {
				c.Changed = append(c.Changed, p.Headers.changed(headers, record.Headers)...)
			}
			switch held, sink := p.fingerprint(record), p.Layout != Own; {
			case sink && !has:
			case stored == held || sink && (stored.key == held.key || t.Lacks&Keys != 0) && stored.value == held.value:
				same, c.Converted = true, c.Converted || t.Lacks&Headers == 0 && stored.headers != held.headers
			case sink && stored.resembles(held, len(record.Key) > 0):
				same, c.Converted = true, true
			default:
				c.Differs = fmt.Sprintf("the topic was recreated or truncated: its record at offset %d is not the archive's", record.Offset)
				return nil
			}
		}
	})
	return same, err
}

// A fingerprint stands for a record, whose bytes would keep a whole page in memory.
type fingerprint struct {
	millis              int64
	key, value, headers [sha256.Size]byte
}

func (p *Partition) fingerprint(r kafka.Record) fingerprint {
	var value any
	if p.Layout != Own && json.Unmarshal(r.Value, &value) == nil { // a sink may format JSON anew
		r.Value, _ = json.Marshal(value)
	}
	return fingerprint{r.Time.UnixMilli(), sha256.Sum256(r.Key), sha256.Sum256(r.Value), sha256.Sum256(fmt.Appendf(nil, "%q", r.Headers))}
}

// resembles reports whether a sink may have made f of the topic's record. The time decides, if the sink has stored it.
func (f fingerprint) resembles(held fingerprint, keyed bool) bool {
	if stored := time.UnixMilli(f.millis); !stored.IsZero() {
		return stored.Unix() == time.UnixMilli(held.millis).Unix()
	}
	return f.value == held.value || keyed && f.key == held.key
}
