// Package archive runs evctl archive against a broker and an S3 server. Tests only.
package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/app/archive"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/tests/support/evctltest"
)

var evctl string

// TestMain replaces the user's AWS settings, for the tests and for the command.
func TestMain(m *testing.M) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			os.Unsetenv(name)
		}
	}
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test",
		"AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull, "AWS_MAX_ATTEMPTS": "1",
	} {
		os.Setenv(name, value)
	}
	unused := httptest.NewServer(http.NotFoundHandler())
	defer unused.Close()
	os.Setenv("AWS_ENDPOINT_URL", unused.URL)
	evctltest.Use(func(path string) {
		evctl = path
		m.Run()
	})
}

// A world is the topic orders, all that was written to it, and where its archive goes.
type world struct {
	testing.TB
	cluster     *kfake.Cluster // nil for a real broker
	broker      string
	client      *kgo.Client
	written     [][]kafka.Record // by partition
	destination string
	topic       string
	intercept   atomic.Pointer[func(w http.ResponseWriter, r *http.Request, store http.Handler)]
}

func newWorld(t testing.TB, partitionCount int) *world {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	w := worldAt(t, cluster.ListenAddrs()[0], "orders", partitionCount)
	w.cluster = cluster
	return w
}

func worldAt(t testing.TB, broker, topic string, partitionCount int) *world {
	w := &world{TB: t, broker: broker, topic: topic, destination: filepath.Join(t.TempDir(), "archive")}
	w.create(partitionCount)
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(w.broker), kgo.DefaultProduceTopic(w.topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	w.must(err)
	w.Cleanup(client.Close)
	return client
}

func (w *world) ask(request kmsg.Request) {
	_, err := w.client.Request(context.Background(), request)
	w.must(err)
}

func (w *world) create(partitionCount int) {
	w.client, w.written = w.connect(), make([][]kafka.Record, partitionCount)
	w.ask(&kmsg.CreateTopicsRequest{TimeoutMillis: 30_000, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: w.topic, NumPartitions: int32(partitionCount), ReplicationFactor: 1}}})
}

// retain deletes a partition's records before an offset, as retention does.
func (w *world) retain(partition int32, from int64) {
	w.ask(&kmsg.DeleteRecordsRequest{TimeoutMillis: 30_000, Topics: []kmsg.DeleteRecordsRequestTopic{
		{Topic: w.topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: partition, Offset: from}}}}})
}

// useS3 moves the destination into a bucket, whose requests intercept may answer.
func (w *world) useS3() {
	backend := s3mem.New()
	w.must(backend.CreateBucket("events"))
	store := gofakes3.New(backend).Server()
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if intercept := w.intercept.Load(); intercept != nil {
			(*intercept)(out, r, store)
		} else {
			store.ServeHTTP(out, r)
		}
	}))
	w.Cleanup(server.Close)
	w.Setenv("AWS_ENDPOINT_URL_S3", server.URL)
	w.Setenv("TMPDIR", w.TempDir())
	w.destination = "s3://events/prod/eu"
}

func (w *world) onRequest(f func(http.ResponseWriter, *http.Request, http.Handler)) {
	w.intercept.Store(&f)
}

// produce adds records to each partition: with null and empty parts, repeated headers, and times that go back.
func (w *world) produce(client *kgo.Client, count int) {
	var records []*kgo.Record
	for p := range w.written {
		for i := len(w.written[p]); i < len(w.written[p])+count; i++ {
			sum := sha256.Sum256(fmt.Append(nil, p, i))
			forms := [][]byte{nil, {}, sum[:], sum[:9], sum[3:]}
			r := &kgo.Record{Partition: int32(p), Key: forms[i%3], Value: forms[i%5], Timestamp: time.UnixMilli(1772357400000 + int64(i*1000-i%7*5000))}
			for h := range i % 4 {
				r.Headers = append(r.Headers, kgo.RecordHeader{Key: []string{"trace", ""}[h%2], Value: forms[(i+h)%5]})
			}
			records = append(records, r)
		}
	}
	w.must(client.ProduceSync(context.Background(), records...).FirstErr())
	for _, r := range records {
		w.written[r.Partition] = append(w.written[r.Partition], kafka.Record{Offset: r.Offset, Time: time.UnixMilli(r.Timestamp.UnixMilli()), Key: r.Key, Value: r.Value, Headers: r.Headers})
	}
}

// store writes each run of records as a file of partition 0, without a topic id.
func (w *world) store(files ...[]kafka.Record) {
	b, err := bucket.Open(context.Background(), w.destination)
	w.must(err)
	writer := partitions.Writer{Bucket: b, Topic: w.topic, FileBytes: 1 << 20}
	for _, records := range files {
		_, _, err := writer.Put(kafka.Range{From: records[0].Offset, To: records[len(records)-1].Offset + 1}, (*queue)(&records))
		w.must(err)
	}
}

type queue []kafka.Record

func (q *queue) Next() (record kafka.Record, err error) {
	if len(*q) == 0 {
		return record, io.EOF
	}
	record, *q = (*q)[0], (*q)[1:]
	return record, nil
}

// An outcome is how a run ended.
type outcome struct {
	archive.Result
	exit           int
	stdout, stderr string
}

type process struct {
	*exec.Cmd
	stdout, stderr bytes.Buffer
}

func (w *world) arguments(flags ...string) []string {
	return append([]string{"archive", "kafka://" + w.broker + "/" + w.topic, w.destination, "--timeout", "3m"}, flags...)
}

func (w *world) launch(name string, args ...string) *process {
	p := &process{Cmd: exec.CommandContext(w.Context(), name, args...)}
	p.Dir, p.Stdout, p.Stderr = w.TempDir(), &p.stdout, &p.stderr
	w.must(p.Start())
	return p
}

func (w *world) start(flags ...string) *process {
	return w.launch(evctl, w.arguments(append(flags, "--format", "json")...)...)
}

func (p *process) end() outcome {
	_ = p.Wait()
	o := outcome{exit: p.ProcessState.ExitCode(), stdout: p.stdout.String(), stderr: p.stderr.String()}
	_ = json.Unmarshal(p.stdout.Bytes(), &o.Result)
	return o
}

// expect checks the exit code, and the findings as "kind partition first-next; …".
func (w *world) expect(o outcome, exit int, findings string) outcome {
	w.Helper()
	var got []string
	for _, f := range o.Findings {
		got = append(got, fmt.Sprintf("%s %d %d-%d", f.Kind, f.Partition, f.First, f.Next))
	}
	if o.exit != exit || strings.Join(got, "; ") != findings {
		w.Fatalf("exit code %d with findings %q, want %d with %q\n%s%s", o.exit, got, exit, findings, o.stdout, o.stderr)
	}
	return o
}

func (w *world) run(exit int, findings string, flags ...string) outcome {
	w.Helper()
	return w.expect(w.start(flags...).end(), exit, findings)
}

func (w *world) list() *partitions.Archive {
	b, err := bucket.Open(context.Background(), w.destination)
	w.must(err)
	a, err := partitions.List(b, ".")
	w.must(err)
	return a
}

func (w *world) file(partition, index int) string {
	p := w.list().Partitions[partition]
	return p.Address(p.Files[index])
}

// read returns each partition's records, and fails on anything else in the archive.
func (w *world) read() [][]kafka.Record {
	w.Helper()
	a, got := w.list(), make([][]kafka.Record, len(w.written))
	if len(a.Other) > 0 {
		w.Errorf("other files: %v", a.Other)
	}
	for _, p := range a.Partitions {
		reader := p.Read(p.Files, 0)
		for record, err := reader.Next(); err != io.EOF; record, err = reader.Next() {
			w.must(err)
			got[p.Number] = append(got[p.Number], record)
		}
	}
	return got
}

// equal checks that the archive has exactly what was written.
func (w *world) equal() {
	w.Helper()
	for p, got := range w.read() {
		if !reflect.DeepEqual(got, w.written[p]) {
			w.Fatalf("partition %d: the archive's %d records differ from the topic's %d", p, len(got), len(w.written[p]))
		}
	}
}

func (w *world) mentions(text string, parts ...string) {
	w.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			w.Errorf("no %q in\n%s", part, text)
		}
	}
}
