package kafka

//lint:file-ignore SA1019 the deprecated functions of ci are released, and must keep working

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/ci"
	ours "github.com/evctl/evctl/internal/kafka"
)

// A log is a cluster with one partition.
type log struct {
	*testing.T
	*kfake.Cluster
	events int
}

func newLog(t *testing.T, options ...kfake.Opt) *log {
	cluster, err := kfake.NewCluster(append(options, kfake.NumBrokers(1), kfake.SeedTopics(1, "parcels"))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return &log{T: t, Cluster: cluster}
}

func (l *log) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func (l *log) client(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(l.ListenAddrs()...))...)
	l.must(err)
	l.Cleanup(client.Close)
	return client
}

func (l *log) produce(client *kgo.Client) {
	l.events++
	l.must(client.ProduceSync(l.Context(), &kgo.Record{Topic: "parcels", Key: key(l.events), Value: []byte(event(l.events, 1))}).FirstErr())
}

func (l *log) compact() {
	request := kmsg.NewPtrAlterConfigsRequest()
	request.Resources = []kmsg.AlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "parcels",
		Configs: []kmsg.AlterConfigsRequestResourceConfig{{Name: "cleanup.policy", Value: kmsg.StringPtr("compact")}}}}
	_, err := request.RequestWith(l.Context(), l.client())
	l.must(err)
}

// begin opens a transaction with one record.
func (l *log) begin() *kgo.Client {
	client := l.client(kgo.TransactionalID(fmt.Sprint("t", l.events)))
	l.must(client.BeginTransaction())
	l.produce(client)
	return client
}

// expect validates the topic with a client.properties file, and looks for want in the
// error or in "N events [notes]".
func (l *log) expect(group, properties, want string) {
	l.Helper()
	file := filepath.Join(l.TempDir(), "client.properties")
	l.must(os.WriteFile(file, []byte(properties), 0o600))
	env := map[string]string{ours.EnvProperties: file, ours.EnvTLS: "off"}
	r, err := ci.ValidateTopic(l.Context(), nil, ci.Topic{Brokers: l.ListenAddrs(), Name: "parcels", Group: group, Environ: func(name string) string { return env[name] }}, ci.Validation{})
	got := fmt.Sprint(err)
	if err == nil {
		got = fmt.Sprint(r.Families[0].Counts["events"], " events ", r.Notes)
	}
	if !strings.Contains(got, want) {
		l.Errorf("got %s, want %s", got, want)
	}
}

const impatient = "request.timeout.ms=900"

// withhold answers fetches from offset 1 on with the batches, while active reports true.
// Offset 0 is consumed by the group g before.
func (l *log) withhold(throttle int32, batches []byte, active func() bool) {
	client := l.client()
	l.produce(client)
	l.expect("g", impatient, "1 events")
	l.produce(client)
	l.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		l.KeepControl()
		request := r.(*kmsg.FetchRequest)
		if !active() {
			return nil, nil, false
		}
		l.SleepControl(func() { time.Sleep(10 * time.Millisecond) })
		response := request.ResponseKind().(*kmsg.FetchResponse)
		response.ThrottleMillis = throttle
		for _, t := range request.Topics {
			p := kmsg.NewFetchResponseTopicPartition()
			p.HighWatermark, p.LastStableOffset, p.RecordBatches = 2, 2, batches
			response.Topics = append(response.Topics, kmsg.FetchResponseTopic{Topic: t.Topic, TopicID: t.TopicID, Partitions: []kmsg.FetchResponseTopicPartition{p}})
		}
		return response, nil, true
	})
}

func always() bool { return true }

func TestThrottlingIsWaitedFor(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.compact()
	var first time.Time
	l.withhold(100, nil, func() bool {
		if first.IsZero() {
			first = time.Now()
		}
		return time.Since(first) < 1500*time.Millisecond
	})
	l.expect("g", impatient, "1 events")
}

func TestSilenceEndsNoRange(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	var recovered atomic.Bool
	l.withhold(0, nil, func() bool { return !recovered.Load() })
	l.expect("g", impatient, "parcels/0 was read up to offset 1, but its range ends at 2: the broker sent no records")
	recovered.Store(true)
	l.expect("g", impatient, "1 events") // the group did not commit past the record
}

func TestCompactedEndWithoutBatches(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.compact()
	l.withhold(0, nil, always)
	l.expect("g", impatient, "the last 1 offsets before 2 have no records")
}

func TestCompactedEndWithAnEmptyBatch(t *testing.T) {
	t.Parallel()
	batch := (&kmsg.RecordBatch{FirstOffset: 1, Length: 49, Magic: 2, ProducerID: -1}).AppendTo(nil)
	binary.BigEndian.PutUint32(batch[17:], crc32.Checksum(batch[21:], crc32.MakeTable(crc32.Castagnoli)))
	l := newLog(t)
	l.withhold(0, batch, always)
	l.expect("g", impatient, "0 events")
}

func TestTransactions(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.must(l.begin().EndTransaction(t.Context(), kgo.TryCommit))
	l.must(l.begin().EndTransaction(t.Context(), kgo.TryAbort))
	l.expect("", impatient, "1 events")

	open := l.begin()
	l.produce(l.client())
	for _, group := range []string{"", "g"} {
		l.expect(group, impatient, "parcels/0 was read up to offset 4, but its range ends at 6: a transaction is still open")
	}

	ended := make(chan error)
	time.AfterFunc(300*time.Millisecond, func() { ended <- open.EndTransaction(t.Context(), kgo.TryCommit) })
	l.expect("", "", "3 events")
	l.must(<-ended)
}

// A caller may drop the report that comes with an error.
func TestFailureCommitsNothing(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.must(l.client().ProduceSync(t.Context(), &kgo.Record{Topic: "parcels", Value: []byte("no event")}).FirstErr())
	open := l.begin()
	l.expect("g", impatient, "a transaction is still open")
	l.must(open.EndTransaction(t.Context(), kgo.TryCommit))
	l.expect("g", impatient, "2 events")
}

func TestGroupBeyondTheEnd(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	client := l.client()
	l.produce(client)
	l.expect("g", impatient, "1 events")
	metadata, err := (&kmsg.MetadataRequest{}).RequestWith(t.Context(), client)
	l.must(err)
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Group = "g"
	commit.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "parcels", TopicID: metadata.Topics[0].TopicID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 50, LeaderEpoch: -1}}}}
	_, err = commit.RequestWith(t.Context(), client)
	l.must(err)
	l.expect("g", impatient, "group g is at offset 50 of parcels/0, which ends at 1")
}

// write produces events of one aggregate, each at an hour.
func (l *log) write(versionsAndHours ...[2]int) {
	client := l.client()
	for _, at := range versionsAndHours {
		l.must(client.ProduceSync(l.Context(), &kgo.Record{Topic: "parcels", Key: key(0), Value: []byte(event(0, at[0])), Timestamp: hour(at[1])}).FirstErr())
	}
}

func TestTimesAreNotMonotonic(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.write([2]int{1, 5}, [2]int{2, 9}, [2]int{3, 1}, [2]int{4, 5}, [2]int{6, 5}, [2]int{7, 9})
	r := validate(t, l.Cluster, ci.Topic{From: hour(4), To: hour(6)}, ci.Validation{})
	if r.Families[0].Counts["events"] != 3 || len(r.Findings) != 1 || r.Findings[0].Position.File != "parcels/0@4" {
		t.Errorf("want 3 events and the one real gap, got %v, %v", r.Families[0].Counts, r.Findings)
	}
}

func TestGroupKeepsLaterRecordsForItsNextRun(t *testing.T) {
	t.Parallel()
	l := newLog(t)
	l.write([2]int{1, 5}, [2]int{2, 9}, [2]int{3, 5})
	if got := validate(t, l.Cluster, ci.Topic{Group: "g", To: hour(6)}, ci.Validation{}).Families[0].Counts["events"]; got != 2 {
		t.Errorf("the first run checked %d events", got)
	}
	l.expect("g", impatient, "2 events") // from the later record on
}
