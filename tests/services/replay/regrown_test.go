package replay

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

// own writes a file without a topic id.
func (s *site) own(records ...kafka.Record) {
	b, err := bucket.Open(s.Context(), filepath.Join(s.dir, "archive"))
	s.must(err)
	w := &partitions.Writer{Bucket: b, Topic: s.source, FileBytes: 1 << 20}
	_, _, err = w.Put(kafka.Range{From: records[0].Offset, To: records[len(records)-1].Offset + 1}, &queue{records})
	s.must(err)
}

// The archive has offsets 0 to 5, and the topic 0 to 7.
func TestTopicRegrewPastTheArchive(t *testing.T) {
	aiven := func(s *site, records ...kafka.Record) { s.aiven(".", records...) }
	overlapping := func(s *site, records ...kafka.Record) { s.own(records...); s.own(records[:3]...) }
	withoutKeys := func(s *site, records ...kafka.Record) {
		s.write("archive/orders+0+0.json", string(records[0].Value)+"\n")
		s.write("archive/orders+0+0.keys.json", "null\n")
	}
	edited := func(old, now string) func(*site, ...kafka.Record) {
		return func(s *site, records ...kafka.Record) {
			for i := range records {
				records[i].Value = bytes.Replace(records[i].Value, []byte(old), []byte(now), 1)
			}
			aiven(s, records...)
		}
	}
	for name, c := range map[string]struct {
		store    func(*site, ...kafka.Record)
		kept     int // of the archived records
		retained int64
		nullKeys bool
		code     int
		want     string
	}{
		"same records":               {store: (*site).own, kept: 6, want: "about 8 events"},
		"recreated":                  {store: (*site).own, code: 1, want: "offset 0 is not the archive's"},
		"truncated":                  {store: (*site).own, kept: 5, code: 1, want: "offset 5 is not the archive's"},
		"two runs at once":           {store: overlapping, kept: 5, code: 1, want: "offset 5 is not the archive's"},
		"nothing in common":          {store: (*site).own, retained: 6, want: "nothing shows that"},
		"sink, truncated":            {store: aiven, kept: 5, code: 1, want: "offset 5 is not the archive's"},
		"sink, first record deleted": {store: aiven, retained: 2, code: 1, want: "offset 2 is not the archive's"},
		"sink, null keys":            {store: withoutKeys, nullKeys: true, code: 1, want: "offset 0 is not the archive's"},
		"sink, null keys, same":      {store: withoutKeys, nullKeys: true, kept: 6, want: "about 8 events"},
		"sink that adds a field":     {store: edited("{", `{"at":1,`), kept: 6, want: "the sink converts records"},
		"sink that filters":          {store: func(s *site, r ...kafka.Record) { aiven(s, r[0], r[1], r[5]) }, kept: 6, want: "about 8 events"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			var archived []kafka.Record
			for n := range 8 {
				r := numbered(n)
				archived = append(archived, kafka.Record{Offset: int64(n), Time: r.Timestamp, Key: r.Key, Value: r.Value})
				if n >= c.kept {
					r = numbered(n + 10)
				}
				if c.nullKeys {
					r.Key = nil
				}
				s.produce(r)
			}
			c.store(s, archived[:6]...)
			s.expire(s.source, c.retained)
			s.refused(c.code, c.want, withArchive, "--dry-run")
		})
	}
}

// The target's last record came from offset 2, where the topic now has another.
func TestTopicRegrewPastTheTarget(t *testing.T) {
	s := newSite(t, 1)
	s.fill(6)
	header := func(key, value string) kgo.RecordHeader { return kgo.RecordHeader{Key: key, Value: []byte(value)} }
	s.create(s.target, 1)
	s.produce(kgo.Record{Topic: s.target, Headers: []kgo.RecordHeader{header("evctl-source-offset", "2"), header("evctl-source-timestamp", "1000"),
		header("evctl-replay", `{"version": 1, "source": {"topic": "orders"}, "partitions": 1, "next_offset": 3}`)}})
	s.replay(1, "orders/0 now has another record at offset 2")
}
