// Package replay holds evctl replay against an in-process broker and, with the tag broker,
// against a real one. Tests only.
package replay

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/tests/support/evctltest"
)

var evctl string

func TestMain(m *testing.M) {
	evctltest.Use(func(binary string) { evctl = binary; m.Run() })
}

// A site is a cluster with a source topic, and a folder to work in.
type site struct {
	*testing.T
	brokers, dir, source, target string
	width                        int32
	env                          []string // of commands
	producer                     *kgo.Client
	client                       *kafka.Client
	cluster                      *kfake.Cluster // nil on a real broker
}

func newSite(t *testing.T, width int32) *site {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	abortOnTakeover(cluster)
	s := siteAt(t, cluster.ListenAddrs()[0], "orders", width)
	s.cluster = cluster
	return s
}

// abortOnTakeover makes kfake abort the open transaction of an id that a new producer takes, as
// Kafka does. Kfake aborts only for a request that names the producer id.
func abortOnTakeover(cluster *kfake.Cluster) {
	producers := map[string]int64{}
	cluster.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		switch r := request.(type) {
		case *kmsg.ProduceRequest:
			var batch kmsg.RecordBatch
			if r.TransactionID != nil && batch.ReadFrom(r.Topics[0].Partitions[0].Records) == nil {
				producers[*r.TransactionID] = batch.ProducerID
			}
		case *kmsg.InitProducerIDRequest:
			if r.TransactionalID != nil && r.ProducerID < 0 && producers[*r.TransactionalID] > 0 {
				r.ProducerID, r.ProducerEpoch = producers[*r.TransactionalID], 0
			}
		}
		return nil, nil, false
	})
}

func siteAt(t *testing.T, brokers, source string, width int32) *site {
	s := &site{T: t, brokers: brokers, dir: t.TempDir(), source: source, target: "replay." + source, width: width}
	var err error
	s.producer, err = kgo.NewClient(kgo.SeedBrokers(brokers), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
	s.must(err)
	t.Cleanup(s.producer.Close)
	s.client, err = kafka.Dial([]string{brokers}, kafka.Settings{}, func(string) string { return "" })
	s.must(err)
	t.Cleanup(s.client.Close)
	s.create(source, width)
	s.request("", 1_000_000_000)
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) create(topic string, width int32) {
	s.must(s.client.Create(s.Context(), topic, int(width), kafka.DefaultMaxBytes))
}

func (s *site) remove(topic string) {
	request := kmsg.NewPtrDeleteTopicsRequest()
	request.TopicNames, request.Topics = []string{topic}, []kmsg.DeleteTopicsRequestTopic{{Topic: &topic}}
	_, err := request.RequestWith(s.Context(), s.producer)
	s.must(err)
	s.producer.PurgeTopicsFromClient(topic)
}

func (s *site) write(name, text string) {
	s.must(os.MkdirAll(filepath.Dir(filepath.Join(s.dir, name)), 0o777))
	s.must(os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o666))
}

// request writes r.json; more continues the object source.
func (s *site) request(more string, rate int) string {
	text := fmt.Sprintf(`{"source": {"topic": %q%s}, "target_topic": %q, "max_events_per_second": %d, "honor_quarantine_list": true}`, s.source, more, s.target, rate)
	s.write("r.json", text)
	return text
}

func day(n int) time.Time { return time.Date(2026, 8, n, 0, 0, 0, 0, time.UTC) }

func days(from, to int) string {
	return fmt.Sprintf(`, "from": "2026-08-%02d", "to": "2026-08-%02d"`, from, to)
}

// produce sends a batch for each record: kfake finds times by the batch.
func (s *site) produce(records ...kgo.Record) {
	s.Helper()
	for _, r := range records {
		if r.Topic == "" {
			r.Topic = s.source
		}
		s.must(s.producer.ProduceSync(s.Context(), &r).FirstErr())
	}
}

// awkward returns the nth record of a series with null and empty keys and values, and repeated headers.
func awkward(partition int32, n int) kgo.Record {
	r := kgo.Record{Partition: partition, Key: fmt.Appendf(nil, "k%d-%d", partition, n%7), Value: fmt.Appendf(nil, "\x00\xff%d", n)}
	switch n % 5 {
	case 1:
		r.Key = nil
	case 2:
		r.Value = nil
	case 3:
		r.Key, r.Value = []byte{}, []byte{}
	case 4:
		r.Headers = []kgo.RecordHeader{{Key: "a", Value: []byte("1")}, {Key: "b"}, {Key: "a", Value: []byte{}}}
	}
	return r
}

// fill writes one record a day to each partition: offset n on day n+1.
func (s *site) fill(n int) {
	for i := range n {
		for p := range s.width {
			r := awkward(p, i)
			r.Timestamp = day(i + 1)
			s.produce(r)
		}
	}
}

// read returns the committed records by partition.
func (s *site) read(topic string) [][]kafka.Record {
	s.Helper()
	_, held, err := s.client.Held(s.Context(), topic)
	s.must(err)
	var ranges []kafka.Range
	for _, h := range held {
		ranges = append(ranges, h.Range)
	}
	all := make([][]kafka.Record, len(ranges))
	s.must(s.client.Read(s.Context(), topic, ranges, func(_ context.Context, r *kafka.Reader) error {
		for {
			record, err := r.Next()
			if err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
			all[r.Partition] = append(all[r.Partition], record)
		}
	}))
	return all
}

// archive writes a file between each two offsets of each partition.
func (s *site) archive(cuts ...int64) {
	b, err := bucket.Open(s.Context(), filepath.Join(s.dir, "archive"))
	s.must(err)
	id, _, err := s.client.Held(s.Context(), s.source)
	s.must(err)
	w := &partitions.Writer{Bucket: b, Topic: s.source, TopicID: id, FileBytes: 1 << 20}
	for p, records := range s.read(s.source) {
		for i, from := range cuts[:len(cuts)-1] {
			_, _, err := w.Put(kafka.Range{Partition: int32(p), From: from, To: cuts[i+1]}, &queue{records[from:cuts[i+1]]})
			s.must(err)
		}
	}
}

type queue struct{ records []kafka.Record }

func (q *queue) Next() (r kafka.Record, err error) {
	if len(q.records) == 0 {
		return r, io.EOF
	}
	r, q.records = q.records[0], q.records[1:]
	return r, nil
}

// file returns the path of the archive's file that begins at an offset.
func (s *site) file(partition int32, first int64) string {
	found, _ := filepath.Glob(fmt.Sprintf("%s/archive/%s/partition=%d/%020d-*", s.dir, s.source, partition, first))
	return found[0]
}

// expire deletes each partition's records before an offset, as retention does.
func (s *site) expire(topic string, before int64) {
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: topic}}
	for p := range s.width {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.DeleteRecordsRequestTopicPartition{Partition: p, Offset: before})
	}
	_, err := request.RequestWith(s.Context(), s.producer)
	s.must(err)
}

func (s *site) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.Context(), evctl, args...)
	cmd.Dir, cmd.Env = s.dir, slices.Concat(os.Environ(), []string{"AWS_EC2_METADATA_DISABLED=true"}, s.env)
	return cmd
}

func (s *site) run(cmd *exec.Cmd) time.Duration {
	s.Helper()
	start := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil {
		s.Fatalf("%v: %v: %s", cmd.Args, err, out)
	}
	return time.Since(start)
}

func (s *site) replayCommand(args ...string) *exec.Cmd {
	return s.command(append([]string{"replay", "r.json", "--brokers", s.brokers}, args...)...)
}

// replay runs r.json, and checks the exit code and that the output has some text.
func (s *site) replay(code int, want string, args ...string) (stdout []byte) {
	s.Helper()
	cmd := s.replayCommand(args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, _ = cmd.Output()
	if all := string(stdout) + stderr.String(); cmd.ProcessState.ExitCode() != code || !strings.Contains(all, want) {
		s.Fatalf("%v: exit code %d, want %d and %q:\n%s", args, cmd.ProcessState.ExitCode(), code, want, all)
	}
	return stdout
}

// refused is replay for a run that must stop before it creates the target.
func (s *site) refused(code int, want string, args ...string) {
	s.Helper()
	s.replay(code, want, args...)
	if _, _, err := s.client.Held(s.Context(), s.target); !errors.Is(err, kafka.ErrUnknownTopic) {
		s.Fatalf("the target exists: %v", err)
	}
}

func (s *site) decode(text []byte) (fields map[string]any) {
	s.Helper()
	if err := json.Unmarshal(text, &fields); err != nil {
		s.Fatalf("%v: %s", err, text)
	}
	return fields
}

// holds checks that the target has exactly these records of the source.
func (s *site) holds(want [][]kafka.Record) {
	s.Helper()
	got := s.read(s.target)
	for p := range want {
		if len(got[p]) != len(want[p]) {
			s.Fatalf("partition %d has %d records, want %d", p, len(got[p]), len(want[p]))
		}
		for i, w := range want[p] {
			w.Headers = append(slices.Clip(w.Headers), kafka.Header{Key: "evctl-source-offset", Value: fmt.Append(nil, w.Offset)},
				kafka.Header{Key: "evctl-source-timestamp", Value: fmt.Append(nil, w.Time.UnixMilli())})
			g := got[p][i]
			g.Headers = slices.DeleteFunc(g.Headers, func(h kafka.Header) bool { return h.Key == "evctl-replay" })
			if !same(g.Key, w.Key) || !same(g.Value, w.Value) || time.Since(g.Time) > time.Hour ||
				!slices.EqualFunc(g.Headers, w.Headers, func(a, b kafka.Header) bool { return a.Key == b.Key && same(a.Value, b.Value) }) {
				s.Fatalf("partition %d, record %d:\n got %#v\nwant %#v", p, i, g, w)
			}
		}
	}
}

func same(a, b []byte) bool { return bytes.Equal(a, b) && (a == nil) == (b == nil) }

// await polls until a condition holds.
func (s *site) await(what string, holds func() bool) {
	s.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.Fatalf("gave up waiting until %s", what)
		}
	}
}

// open reports whether the first partition of the target has committed records and an open transaction.
func (s *site) open() bool {
	_, held, err := s.client.Held(s.Context(), s.target)
	return err == nil && held[0].To > 0 && held[0].End > held[0].To
}
