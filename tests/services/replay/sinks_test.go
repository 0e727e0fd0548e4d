package replay

import (
	"fmt"
	"net/http/httptest"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/kafka"
)

func numbered(n int) kgo.Record {
	return kgo.Record{Key: fmt.Append(nil, "k-", n), Value: fmt.Appendf(nil, `{"n":%d}`, n), Timestamp: day(n + 1)}
}

// transact commits each record by itself, so that a marker lies behind each.
func (s *site) transact(from, to int) {
	producer, err := kgo.NewClient(kgo.SeedBrokers(s.brokers), kgo.TransactionalID("source"), kgo.DefaultProduceTopic(s.source))
	s.must(err)
	defer producer.Close()
	for n := from; n < to; n++ {
		s.must(producer.BeginTransaction())
		s.must(producer.ProduceSync(s.Context(), new(numbered(n))).FirstErr())
		s.must(producer.EndTransaction(s.Context(), kgo.TryCommit))
	}
}

func (s *site) aiven(folder string, records ...kafka.Record) {
	var text []byte
	for _, r := range records {
		text = fmt.Appendf(text, `{"key":%q,"value":%s,"offset":%d,"timestamp":%q,"headers":[]}`+"\n", r.Key, r.Value, r.Offset, r.Time.UTC().Format(time.RFC3339))
	}
	s.write(fmt.Sprintf("archive/%s/orders-0-%d.jsonl", folder, records[0].Offset), string(text))
}

func (s *site) confluent(records ...kafka.Record) { s.confluentIn("partition=0", records...) }

func (s *site) confluentIn(folder string, records ...kafka.Record) {
	var keys, values []byte
	for _, r := range records {
		keys, values = fmt.Appendf(keys, "%q\n", r.Key), fmt.Appendf(values, "%s\n", r.Value)
	}
	name := fmt.Sprintf("archive/topics/orders/%s/orders+0+%010d", folder, records[0].Offset)
	s.write(name+".json", string(values))
	s.write(name+".keys.json", string(keys))
}

// hasValues is holds for files without offsets and times.
func (s *site) hasValues(want []kafka.Record) {
	s.Helper()
	got := s.read(s.target)[0]
	if !slices.EqualFunc(got, want, func(a, b kafka.Record) bool { return same(a.Key, b.Key) && same(a.Value, b.Value) }) {
		for _, r := range got {
			s.Logf("%s %s", r.Key, r.Value)
		}
		s.Fatalf("want %d records", len(want))
	}
}

func newSinkSite(t *testing.T) (*site, []kafka.Record) {
	s := newSite(t, 1)
	for n := range 8 {
		s.produce(numbered(n))
	}
	return s, s.read(s.source)[0]
}

func TestAiven(t *testing.T) {
	s, want := newSinkSite(t)
	s.expire(s.source, 6)
	s.aiven(".", want[:2]...)
	s.aiven(".", want[4:6]...)
	s.refused(1, "offsets 2 to 3 are missing in the archive", withArchive)
	s.aiven(".", want[2:5]...)
	s.replay(0, "completed: 8 events", withArchive)
	s.holds([][]kafka.Record{want})
}

func TestConfluent(t *testing.T) {
	s, want := newSinkSite(t)
	s.expire(s.source, 5)
	s.write("archive/topics/orders/partition=0/orders+0+0000000000.json", "{\"n\":0}\n")
	s.refused(1, "it lacks the records' keys", withArchive)
	s.confluent(want[:3]...)
	s.confluent(want[3:6]...)
	s.write("archive/topics/orders/tombstone/orders+0+0000000009.keys.json", "\"k-1\"\n")
	s.replay(0, "tombstones are not replayed", withArchive)
	s.hasValues(want)
}

func TestFilesThatTakeTurns(t *testing.T) {
	s, all := newSinkSite(t)
	s.expire(s.source, 6)
	s.aiven("country=de", all[0], all[2], all[4])
	s.aiven("country=fr", all[1], all[3], all[5])
	s.refused(1, "spread over folders", withArchive)
}

func TestMarkersBetweenFiles(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 6)
	want := s.read(s.source)
	s.aiven(".", want[0][:2]...)
	s.aiven(".", want[0][2:4]...)
	s.replay(0, "completed: 6 events", withArchive)
	s.holds(want)
}

// Row n of a file is not offset n if markers lie between the records.
func TestResumingInAFileWithoutOffsets(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 2)
	s.replay(0, "completed: 2 events")
	s.transact(2, 8)
	want := s.read(s.source)[0]
	s.confluent(want...)
	s.replay(1, "has no offsets", withArchive, "--archive-only", assumeComplete)
	s.replay(0, "completed: 8 events", withArchive)
	s.hasValues(want)
}

func TestSinkOfARecreatedTopic(t *testing.T) {
	s, old := newSinkSite(t)
	s.aiven(".", old[:4]...)
	s.remove(s.source)
	s.create(s.source, 1)
	for n := range 6 {
		s.produce(numbered(10 + n))
	}
	s.refused(1, "deleted and created again", withArchive)
}

func TestArchiveInS3(t *testing.T) {
	s := newSite(t, 2)
	backend := s3mem.New()
	s.must(backend.CreateBucket("events"))
	server := httptest.NewServer(gofakes3.New(backend).Server())
	defer server.Close()
	s.env = []string{"AWS_ENDPOINT_URL_S3=" + server.URL, "AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test", "AWS_PROFILE=",
		"AWS_CONFIG_FILE=" + os.DevNull, "AWS_SHARED_CREDENTIALS_FILE=" + os.DevNull}
	s.fill(10)
	s.run(s.command("archive", "kafka://"+s.brokers+"/"+s.source, "s3://events/prod"))
	s.fill(2)
	want := s.read(s.source)
	s.expire(s.source, 10)
	s.refused(2, "holds no archive of orders", "--archive=s3://events/test")
	s.replay(0, "completed: 24 events", "--archive=s3://events/prod")
	s.holds(want)
}
