package replay

import (
	"encoding/binary"
	"hash/crc32"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/kafka"
)

// produceAt writes the batch itself, so that no conversion in the client changes the time.
func (s *site) produceAt(millis int64) {
	record := kmsg.Record{Value: []byte("{}")}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	batch := (&kmsg.RecordBatch{PartitionLeaderEpoch: -1, Magic: 2, FirstTimestamp: millis, MaxTimestamp: millis,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: 1, Records: record.AppendTo(nil)}).AppendTo(nil)
	binary.BigEndian.PutUint32(batch[8:], uint32(len(batch)-12))
	binary.BigEndian.PutUint32(batch[17:], crc32.Checksum(batch[21:], crc32.MakeTable(crc32.Castagnoli)))

	metadata := kmsg.NewPtrMetadataRequest()
	metadata.Topics = []kmsg.MetadataRequestTopic{{Topic: &s.source}}
	found, err := metadata.RequestWith(s.Context(), s.producer)
	s.must(err)
	request := kmsg.NewPtrProduceRequest()
	request.Topics = []kmsg.ProduceRequestTopic{{Topic: s.source, TopicID: found.Topics[0].TopicID, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}}}
	_, err = request.RequestWith(s.Context(), s.producer.Broker(int(found.Topics[0].Partitions[0].Leader)))
	s.must(err)
}

// A producer may give microseconds or nanoseconds by mistake.
func TestTimesFarAhead(t *testing.T) {
	s := newSite(t, 1)
	times := []int64{-1, day(2).UnixMilli(), day(2).UnixMicro(), day(3).UnixMicro() + 1, day(2).UnixNano()}
	for _, millis := range times {
		s.produceAt(millis)
	}
	read := s.read(s.source)[0]
	if len(read) != len(times) {
		t.Fatalf("got %d records", len(read))
	}
	for i, want := range times {
		if got := read[i].Time.UnixMilli(); got != want%(1<<58) {
			t.Errorf("the time %d is read as %d", want, got)
		}
	}
	s.archive(0, int64(len(times)))
	s.request(`, "from": "2026-08-01"`, 1000)
	s.replay(0, "completed: 4 events", withArchive, "--archive-only", assumeComplete)
}

// answerTimes makes the broker give one offset for every time.
func (s *site) answerTimes(offset int64) {
	s.cluster.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		request := r.(*kmsg.ListOffsetsRequest)
		response := request.ResponseKind().(*kmsg.ListOffsetsResponse)
		response.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: s.source, Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: offset, Timestamp: -1}}}}
		return response, nil, request.Topics[0].Partitions[0].Timestamp > 0
	})
}

// Kafka searches only the first segment that has reached a time, and finds nothing if those records are gone.
func TestNoOffsetIsFoundForATime(t *testing.T) {
	s := newSite(t, 1)
	s.answerTimes(-1)
	s.replayBehindDeletedRecords()
}

// Compaction removes records too, and leaves the start at offset 0.
func TestNoOffsetIsFoundInAWholeTopic(t *testing.T) {
	s := newSite(t, 1)
	s.answerTimes(-1)
	s.fill(5)
	s.request(days(3, 9), 1000)
	s.replay(0, "completed: 3 events")
}

func TestQuietPartitionsAreAskedTogether(t *testing.T) {
	s := newSite(t, 40)
	s.fill(1)
	s.produce(kgo.Record{Partition: 7, Timestamp: day(3)})
	var requests atomic.Int32
	s.cluster.ControlKey(int16(kmsg.ListOffsets), func(kmsg.Request) (kmsg.Response, error, bool) {
		requests.Add(1)
		return nil, nil, false
	})
	s.request(`, "from": "2026-08-02"`, 1000)
	s.replay(0, "about 1 events", "--dry-run")
	if n := requests.Load(); n >= s.width {
		t.Errorf("%d requests for the offsets of %d partitions", n, s.width)
	}
}

// A transaction marker stands for an offset whose record compaction has removed.
func TestOffsetWithoutARecordDoesNotDateAHole(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 2)
	s.expire(s.source, 1)
	s.answerTimes(2)
	s.request(`, "from": "2026-08-01"`, 1000)
	s.refused(1, "offsets 0 to 0 are missing")
}

// A transaction marker has the present time, so the broker may name it for any earlier one.
func TestMarkerHidesNoRecordBeforeTheRange(t *testing.T) {
	s := newSite(t, 1)
	s.transact(0, 3)
	s.expire(s.source, 1)
	s.answerTimes(1)
	s.request(days(3, 4), 1000)
	s.replay(0, "completed: 1 event")
}

// The file of day 4 is lost, and the broker's offset for the end of the range is no record's.
func TestMarkerIsNoRecordAfterTheRange(t *testing.T) {
	s := newSite(t, 1)
	s.compact()
	s.fill(5)
	for _, n := range []int64{0, 2, 4} {
		s.archive(n, n+1)
	}
	s.answerTimes(1)
	s.request(days(4, 5), 1000)
	s.refused(1, "offsets 3 to 3 are missing", withArchive, assumeComplete)
}

func (s *site) replayBehindDeletedRecords() {
	s.fill(10)
	s.archive(0, 5)
	want := s.read(s.source)[0][1:8]
	s.expire(s.source, 5)
	s.request(days(11, 12), 1000)
	s.refused(0, "about 0 events", "--dry-run")
	s.request(days(2, 9), 1000)
	s.refused(1, "offsets 0 to 4 are missing")
	s.replay(0, "completed: 7 events", withArchive)
	s.await("the broker has written the transaction's marker", func() bool { return !s.open() && len(s.read(s.target)[0]) > 0 })
	s.holds([][]kafka.Record{want})
}
