package replay

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/kafka"
)

func TestFilesInDoubtAreRefused(t *testing.T) {
	s := newSite(t, 1)
	s.write("late/hour=09/orders-0-0", `{"key":"k","value":{},"offset":0}`+"\n"+`{"key":"k","value":{},"offset":2}`)
	s.write("late/hour=10/orders-0-1", `{"key":"k","value":{},"offset":1}`)
	s.refused(1, "their order is lost", "--archive=late", "--archive-only", assumeComplete)
	s.write("keys/orders-0-0", `{"key":"azE=","value":{},"offset":0}`)
	s.refused(1, "does not show how", "--archive=keys", "--archive-only", assumeComplete)
	s.write("empty/orders-0-0", "")
	s.refused(3, "the file is empty", "--archive=empty", "--archive-only", assumeComplete)
	s.write("json/orders-0-0", `{"key":"k","value":{},"offset":0}`)
	s.replay(0, "have passed the sink's converters", "--archive=json", "--archive-only", assumeComplete)
}

// dated returns the records of a text such as "0@1 1@9": offset 0 on day 1, and offset 1 on day 9.
func dated(text string) (records []kafka.Record) {
	for field := range strings.FieldsSeq(text) {
		var offset, n int
		fmt.Sscanf(field, "%d@%d", &offset, &n)
		records = append(records, kafka.Record{Offset: int64(offset), Time: day(n), Key: []byte("k-1"), Value: fmt.Appendf(nil, `{"at":%q}`, field)})
	}
	return records
}

// The time range is days 10 and 11.
func TestOddTimeDoesNotDateAHole(t *testing.T) {
	for name, c := range map[string]struct {
		files []string
		code  int
		want  string
	}{
		"early":            {[]string{"0@1 1@1", "5@11 6@11 7@2"}, 1, "offsets 2 to 4 are missing"},
		"early, at 0":      {[]string{"5@11 6@11 7@2"}, 1, "offsets 0 to 4 are missing"},
		"late":             {[]string{"0@10 1@23 2@10", "6@13"}, 1, "offsets 3 to 5 are missing"},
		"early, beside it": {[]string{"0@1 1@1", "5@2 6@11"}, 0, "outside the time range"},
		"late, beside it":  {[]string{"0@10 1@10 2@23", "6@13"}, 0, "outside the time range"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.request(days(10, 12), 1000)
			for _, file := range c.files {
				s.own(dated(file)...)
				s.aiven("../sink", dated(file)...)
			}
			s.refused(c.code, c.want, withArchive, "--archive-only", assumeComplete, "--dry-run")
			s.refused(c.code, c.want, "--archive=sink", "--archive-only", assumeComplete, "--dry-run")
		})
	}
}

func TestOverlapWithOtherRecords(t *testing.T) {
	for name, store := range map[string]func(*site, ...kafka.Record){
		"Aiven": func(s *site, r ...kafka.Record) { s.aiven(".", r...) }, "Confluent": (*site).confluent,
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			store(s, dated("0@1 1@1 2@1 3@1")...)
			store(s, dated("1@1")...)
			s.refused(0, "about 4 events", withArchive, "--archive-only", assumeComplete, "--dry-run")
			store(s, dated("2@5 3@5")...)
			s.refused(1, "their order is lost", withArchive, "--archive-only", assumeComplete)
		})
	}
}

// The copy of a compacted topic lacks the one record of the time range, which a restored file has.
func TestRestoredFileBesideACopy(t *testing.T) {
	s, all := newSite(t, 1), dated("0@1 1@10 2@1 3@1")
	s.request(days(10, 12), 1000)
	s.own(all[0], all[2], all[3])
	s.own(all[:3]...)
	s.replay(0, "completed: 1 event", withArchive, "--archive-only", assumeComplete)
	s.hasValues(all[1:2])
}

func TestLateRecordOutsideTheRange(t *testing.T) {
	s := newSite(t, 1)
	s.request(days(10, 12), 1000)
	s.aiven("day=01", dated("0@1 2@1")...)
	s.aiven("day=02", dated("1@2")...)
	s.aiven("day=05", dated("3@5")...)
	s.aiven("day=10", dated("4@10 5@10 6@10")...)
	s.refused(0, "about 3 events", withArchive, "--archive-only", assumeComplete, "--dry-run")
	s.aiven("day=05", dated("3@5 5@5")...) // its offsets would hide offset 4
	s.refused(1, "their order is lost", withArchive, "--archive-only", assumeComplete)
}

func TestResumingBeforeALateRecord(t *testing.T) {
	s := newSite(t, 1)
	for n := range 10 {
		if s.produce(numbered(n)); n == 4 {
			s.replay(0, "completed: 5 events")
		}
	}
	all := s.read(s.source)[0]
	s.aiven("hour=09", all[0], all[1], all[7])
	s.aiven("hour=10", all[2:5]...)
	s.aiven("hour=10", all[5], all[6], all[8], all[9])
	s.replay(1, "their order is lost", withArchive)
	s.replay(0, "completed: 10 events")
	s.replay(0, "completed: 10 events, 0 of them", withArchive)
}

// The sink has stored the file of a late record, and not yet the next folder's file.
func TestGapInASinksFile(t *testing.T) {
	s, all := newSinkSite(t)
	s.aiven("hour=09", all[0], all[1], all[7])
	s.refused(1, "5 of the offsets 0 to 7 are missing", withArchive, "--archive-only", assumeComplete)
	s.request(days(3, 8), 1000)
	s.aiven("../early", dated("0@1 1@1 7@1")...)
	s.aiven("../early", dated("8@4")...)
	s.refused(1, "5 of the offsets 0 to 7 are missing", "--archive=early", "--archive-only", assumeComplete)
	s.aiven("../after", dated("0@4 1@5")...)
	s.aiven("../after", dated("2@9 3@9 5@9")...)
	s.refused(0, "about 2 events", "--archive=after", "--archive-only", assumeComplete, "--dry-run")
	s.request("", 1000)
	s.replay(0, "completed: 8 events", withArchive)
	s.holds([][]kafka.Record{all})
}

func (s *site) compact() { s.configure("cleanup.policy", "compact") }

func (s *site) configure(name, value string) {
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: s.source,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}}}}
	_, err := request.RequestWith(s.Context(), s.producer)
	s.must(err)
}

func TestCompactedTopicDoesNotFillAHole(t *testing.T) {
	s, all := newSinkSite(t)
	s.compact()
	s.own(all[4:6]...)
	s.refused(1, "offsets 0 to 3 are missing in the archive, and the topic is compacted", withArchive, assumeComplete)
	s.own(all[:2]...)
	s.refused(1, "offsets 2 to 3 are missing in the archive, and the topic is compacted", withArchive, assumeComplete)
	s.replay(0, "completed: 8 events", withArchive, "--skip-holes")
}

// Transaction markers stand for the records that compaction has removed.
func TestCompactedTopicDoesNotReplaceAFile(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 2)
	s.compact()
	kept, removed := s.read(s.source)[0], dated("1@1 3@1")
	want := []kafka.Record{kept[0], removed[0], kept[1], removed[1]}
	s.confluent(want...)
	s.replay(0, "completed: 4 events", withArchive)
	s.hasValues(want)
}

func TestQuietPartitionWhoseFilesExpired(t *testing.T) {
	s := newSite(t, 1)
	mark := func(folder, kind string) string {
		name := fmt.Sprintf("archive/orders/%spartition=1/_%020d-%020d.%s", folder, 7, 7, kind)
		s.write(name, "")
		return s.dir + "/" + name
	}
	s.own(dated("0@5 1@5")...)
	s.own(dated("2@10 3@13")...)
	mark("_reached/", "reached")
	s.request(days(10, 12), 1000) // a backfill has such times too
	s.refused(1, "orders/1: offsets 0 to 6 are missing", withArchive, "--archive-only", assumeComplete)
	s.must(os.Chtimes(s.file(0, 0), day(9), day(9).Add(time.Hour))) // a later file of that day may have expired first
	s.refused(1, "orders/1: offsets 0 to 6 are missing", withArchive, "--archive-only", assumeComplete)
	s.must(os.Chtimes(s.file(0, 0), day(6), day(6)))
	s.request(days(4, 12), 1000)
	s.refused(1, "orders/1: offsets 0 to 6 are missing", withArchive, "--archive-only", assumeComplete)
	s.request(days(10, 12), 1000)
	begin := mark("", "begin") // offsets 0 to 6 were never archived
	s.refused(1, "orders/1: offsets 0 to 6 are missing", withArchive, "--archive-only", assumeComplete)
	s.must(os.Remove(begin))
	s.replay(0, "taken as expired", withArchive, "--archive-only", assumeComplete)
}
