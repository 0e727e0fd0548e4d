package replay

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/kafka"
)

// A sink that restarts writes a range again, and its files may end elsewhere.
func TestResumingAmongRewrittenFiles(t *testing.T) {
	for writer, store := range map[string]func(s *site, file int, r ...kafka.Record){
		"Aiven":     func(s *site, _ int, r ...kafka.Record) { s.aiven(".", r...) },
		"Confluent": func(s *site, _ int, r ...kafka.Record) { s.confluent(r...) },
		"by time":   func(s *site, file int, r ...kafka.Record) { s.confluentIn(fmt.Sprint("hour=", file), r...) },
	} {
		for name, files := range map[string][][2]int{
			"inside":  {{0, 60}, {3, 6}},
			"between": {{0, 50}, {3, 6}, {50, 60}},
			"across":  {{0, 4}, {2, 50}, {50, 60}},
		} {
			t.Run(writer+" "+name, func(t *testing.T) {
				s := newSite(t, 1)
				all := s.grow(0, 60)
				for i, f := range files {
					store(s, i, all[f[0]:f[1]]...)
				}
				s.interrupt(7, withArchive, "--archive-only", assumeComplete, assumeOrdered)
				s.replay(0, "completed: 60 events", withArchive, "--archive-only", assumeComplete, assumeOrdered)
				s.hasValues(all)
			})
		}
	}
}

// The first file has as many rewritten records as transaction markers, so its rows reach the second file.
func TestResumingWhereAnOverlapHidesAMarker(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 1)
	s.replay(0, "completed: 1 event")
	all := s.grow(1, 6) // offsets 0 and 2 to 6
	s.confluent(all[:5]...)
	s.confluent(all[4:]...)
	s.replay(1, "that place is unknown", withArchive, "--archive-only", assumeComplete)
	s.replay(0, "completed: 6 events", withArchive)
	s.hasValues(all)
}

// The sink writes an earlier file again, with records behind the checkpoint.
func TestResumingInAFileThatHasGrown(t *testing.T) {
	s := newSite(t, 1)
	all := s.grow(0, 8)
	s.confluent(all[:2]...)
	s.confluent(all[2:4]...)
	s.replay(0, "completed: 4 events", withArchive, "--archive-only", assumeComplete)
	s.confluent(all...)
	s.replay(1, "that place is unknown", withArchive, "--archive-only", assumeComplete)
}

func TestResumingWithoutTheLastFile(t *testing.T) {
	s := newSite(t, 2)
	for p := range 2 {
		s.write(fmt.Sprintf("archive/orders+%d+0.json", p), strings.Repeat("{}\n", 30))
		s.write(fmt.Sprintf("archive/orders+%d+0.keys.json", p), strings.Repeat("null\n", 30))
	}
	s.interrupt(1, withArchive, "--archive-only", assumeComplete)
	s.must(os.Remove(s.dir + "/archive/orders+1+0.json"))
	s.must(os.Remove(s.dir + "/archive/orders+1+0.keys.json"))
	s.replay(1, "orders/1: offsets", withArchive, "--archive-only", assumeComplete)
	s.replay(0, "nothing shows where the archive ends", withArchive, "--archive-only", assumeComplete, "--partitions=0")
	url, _ := s.serve(withArchive, "--archive-only", assumeComplete)
	s.hasStatus(url, "STOPPED")
}

func TestResumingInACompactedTopic(t *testing.T) {
	s := newSite(t, 1)
	s.compact()
	all := s.grow(0, 60)
	s.confluent(all[:3]...)
	s.confluent(all[3:6]...)
	s.interrupt(7, withArchive, assumeComplete)
	s.replay(0, "only what compaction has left", withArchive, assumeComplete)
	s.hasValues(all)
	s.confluent(s.grow(60, 62)[6:]...) // the topic may lack what this file has
	s.replay(1, "that place is unknown", withArchive, assumeComplete)
}

func TestArchiveThatTheFirstRunLacked(t *testing.T) {
	s := newSite(t, 1)
	s.fill(10)
	s.archive(0, 10)
	s.expire(s.source, 6)
	s.replay(0, "is replayed from offset 6")
	s.replay(1, "offsets 0 to 5", withArchive)
	s.replay(0, "completed: 4 events")
	s.fill(1)
	s.replay(0, "offsets 0 to 5", withArchive, "--skip-holes")
	s.replay(0, "completed: 5 events", withArchive)
}

// With transaction markers, the file's count of rows ends before the checkpoint, and its records do not.
func TestResumingBehindTheCountOfANewFile(t *testing.T) {
	s := newSite(t, 1)
	s.compact()
	s.transact(0, 4)
	s.confluent(s.read(s.source)[0][:1]...)
	s.replay(0, "completed: 4 events", withArchive, assumeComplete)
	s.transact(4, 6)
	s.confluent(s.read(s.source)[0][1:]...)
	s.replay(1, "that place is unknown", withArchive, assumeComplete)
}

func TestRetentionInAPartitionThatHasNotBegun(t *testing.T) {
	s := newSite(t, 2)
	s.fill(6)
	s.expire(s.source, 2)
	s.replay(0, "completed: 4 events", "--partitions=0")
	s.expire(s.source, 6)
	s.replay(1, "orders/1: offsets 2 to 5 are missing")
	url, _ := s.serve()
	s.hasStatus(url, "STOPPED")
}

// The start of a compacted topic stays at 0, so its offsets do not show what an archive adds.
func TestCompactedTopicWithAndWithoutAnArchive(t *testing.T) {
	s := newSite(t, 1)
	s.compact()
	s.fill(60)
	s.archive(0, 60)
	s.interrupt(1, withArchive)
	s.replay(1, "an earlier run had --archive")
	s.replay(0, "completed: 60 events", withArchive)
	s.remove(s.target)
	s.replay(0, "completed: 60 events")
	s.replay(1, "got offsets 0 to 59 without the archive", withArchive)
	s.replay(1, "got offsets 0 to 59 without the archive", withArchive, "--archive-only", assumeComplete)
}

// overtake runs other once, between the plan of the next run and its first write to a partition.
func (s *site) overtake(partition int, other func()) {
	var begun atomic.Bool
	s.cluster.ControlKey(int16(kmsg.InitProducerID), func(r kmsg.Request) (kmsg.Response, error, bool) {
		if id := r.(*kmsg.InitProducerIDRequest).TransactionalID; id != nil && strings.HasSuffix(*id, fmt.Sprint(".", partition)) && !begun.Swap(true) {
			s.cluster.SleepControl(other)
		}
		return nil, nil, false
	})
}

func TestOvertakenByARunWithoutTheArchive(t *testing.T) {
	for want, lose := range map[string]func(*site){"without the archive": (*site).compact, "began behind": func(s *site) { s.expire(s.source, 2) }} {
		t.Run(want, func(t *testing.T) {
			s := newSite(t, 1)
			s.fill(3)
			s.archive(0, 3)
			lose(s)
			s.overtake(0, func() { s.replayCommand().Run() })
			s.replay(1, want, withArchive)
		})
	}
}

func TestOvertakenByARunOfAnotherTopic(t *testing.T) {
	for want, records := range map[string]string{"another record at offset 1": "0@20 1@20", "has come to offset 4": "0@20 1@20 2@20 3@20"} {
		t.Run(want, func(t *testing.T) {
			s := newSite(t, 1)
			s.fill(3)
			s.aiven(".", dated(records)...)
			s.overtake(0, func() { s.replayCommand(withArchive, "--archive-only", assumeComplete).Run() })
			s.replay(1, want)
		})
	}
}

func TestOvertakenOnAGrowingArchive(t *testing.T) {
	s, all := newSinkSite(t)
	s.aiven(".", all[:2]...)
	s.overtake(0, func() {
		s.aiven(".", all[2:4]...)
		s.replayCommand(withArchive, "--archive-only", assumeComplete).Run()
		s.aiven(".", all[4:]...)
	})
	s.replay(0, "completed: 8 events, 4 of them", withArchive, "--archive-only", assumeComplete)
	s.holds([][]kafka.Record{all})
}

func TestOvertakenByARunThatBeganEarlier(t *testing.T) {
	s, all := newSinkSite(t)
	s.aiven(".", all[6:]...)
	s.aiven("../other", all[:2]...)
	s.overtake(0, func() { s.replayCommand("--archive=other", "--archive-only", assumeComplete).Run() })
	if got := s.decode(s.replay(1, "offsets 2 to 5 are missing", withArchive, "--archive-only", assumeComplete, "--format=json")); got["replayed_events"] != 2.0 {
		t.Errorf("the result lacks the other run's events: %v", got)
	}
}

func TestOvertakenByARunThatKnowsOffsets(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 6)
	all := s.read(s.source)[0]
	s.confluent(all...)
	s.aiven("../other", all[:2]...)
	s.overtake(0, func() { s.replayCommand("--archive=other", "--archive-only", assumeComplete, "--skip-holes").Run() })
	s.replay(1, "that place is unknown", withArchive, "--archive-only", assumeComplete)
}

func TestOvertakenByARunWithALaterEnd(t *testing.T) {
	s := newSite(t, 1)
	s.fill(3)
	s.overtake(0, func() { s.producer.ProduceSync(s.Context(), &kgo.Record{Topic: s.source}); s.replayCommand().Run() })
	s.replay(0, "completed: 4 events, 0 of them")
}

// The new plan reaches an event that was listed after the first plan, and whose correction lies in another partition.
func TestOvertakenBeforeTheListChanges(t *testing.T) {
	s := newSite(t, 2)
	s.list("[]\n")
	s.send(0, 1, event(1, 1))
	s.overtake(0, func() {
		s.replayCommand().Run()
		s.list(replaced(2, 12))
		s.send(0, 1, event(2, 2))
		s.send(1, 1, event(12, 2))
	})
	s.replay(0, "completed: 2 events, 1 of them")
	s.hasEvents(event(1, 1), event(12, 2))
}

func TestKeyInAnOvertakenPartitionAndAnother(t *testing.T) {
	s := newSite(t, 2)
	s.produce(kgo.Record{Key: []byte("k")}, kgo.Record{Partition: 1})
	s.overtake(1, func() {
		s.replayCommand("--partitions=1").Run()
		s.produce(kgo.Record{Partition: 1, Key: []byte("k")})
	})
	s.replay(0, "a key lies in two partitions")
}

// A run copies 16 partitions at a time. Opening the next one would take that partition from the newer run.
func TestFencedRunOpensNoFurtherPartition(t *testing.T) {
	s := newSite(t, 17)
	s.fill(1)
	s.cluster.ControlKey(int16(kmsg.EndTxn), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		response := r.ResponseKind().(*kmsg.EndTxnResponse)
		response.ErrorCode = kerr.ProducerFenced.Code
		return response, nil, true
	})
	s.overtake(16, func() { t.Error("the run has opened partition 16") })
	s.replay(3, "another run has taken over")
}
