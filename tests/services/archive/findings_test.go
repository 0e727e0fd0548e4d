package archive

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/kafka"
)

// threeFiles archives offsets 0 to 29 of two partitions, ten to a file.
func threeFiles(t *testing.T) *world {
	t.Parallel()
	w := newWorld(t, 2)
	for range 3 {
		w.produce(w.client, 10)
		w.run(0, "")
	}
	return w
}

func (w *world) edit(file string, change func([]byte) []byte) {
	content, err := os.ReadFile(file)
	w.must(err)
	w.must(os.WriteFile(file, change(content), 0o600))
}

func TestRetentionCameFirst(t *testing.T) {
	w := threeFiles(t)
	w.produce(w.client, 10)
	w.retain(1, 34)
	if o := w.run(1, "lost-offsets 1 30-34"); o.Records != 16 {
		t.Error(o.stdout)
	}
	w.mentions(w.expect(w.launch(evctl, w.arguments()...).end(), 1, "").stdout, "orders/1: lost-offsets: offsets 30 to 33 ", "--accept-loss")
	if o := w.run(1, "", "--accept-loss", "an outage"); len(o.Accepted) != 1 {
		t.Error(o.stdout)
	}
	w.run(0, "")
	w.retain(1, 40)
	w.must(os.Remove(w.file(1, 2)))
	w.run(1, "lost-offsets 1 20-30")
}

func TestFirstRunBeginsWhereTheTopicDoes(t *testing.T) {
	w := newWorld(t, 2)
	w.produce(w.client, 10)
	w.retain(0, 4)
	w.retain(1, 10)
	w.run(0, "")
	w.produce(w.client, 10)
	w.retain(1, 12)
	w.run(1, "lost-offsets 1 10-12")
}

func TestDeletedFile(t *testing.T) {
	for name, c := range map[string]struct {
		file         int
		retained     int64
		first, again string
	}{
		"first":             {0, 0, "missing-file 1 0-10", ""},
		"middle":            {1, 0, "missing-file 1 10-20", ""},
		"last":              {2, 0, "missing-file 1 20-30", ""},
		"first, too late":   {0, 30, "lost-offsets 1 0-10", "lost-offsets 1 0-10"},
		"middle, half left": {1, 15, "lost-offsets 1 10-15; missing-file 1 15-20", "lost-offsets 1 10-15"},
		"last, too late":    {2, 30, "lost-offsets 1 20-30", "lost-offsets 1 20-30"},
	} {
		t.Run(name, func(t *testing.T) {
			w := threeFiles(t)
			w.retain(1, c.retained)
			w.must(os.Remove(w.file(1, c.file)))
			w.run(min(len(c.first), 1), c.first)
			if w.run(min(len(c.again), 1), c.again); c.again == "" {
				w.equal()
			}
		})
	}
}

// expire removes the marks before an offset and the files that end by it, as a bucket's expiry does.
func (w *world) expire(offset int64) {
	marks, _ := filepath.Glob(filepath.Join(w.destination, w.topic, "*", "*.begin"))
	reached, _ := filepath.Glob(filepath.Join(w.destination, w.topic, "_reached", "*", "*"))
	for _, mark := range append(marks, reached...) {
		if filepath.Base(mark) < fmt.Sprintf("_%020d", offset) {
			w.must(os.Remove(mark))
		}
	}
	for _, p := range w.list().Partitions {
		for _, f := range p.Files {
			if f.Next <= offset {
				w.must(os.Remove(p.Address(f)))
			}
		}
	}
}

func TestDeletedAfterExpiry(t *testing.T) {
	for name, c := range map[string]struct {
		expired, retained int64
		folder            bool
		want              string
	}{
		"folder, no expiry":     {0, 0, true, "missing-file 1 0-30"},
		"folder, half left":     {0, 25, true, "lost-offsets 1 0-25; missing-file 1 25-30"},
		"folder":                {10, 10, true, "missing-file 1 10-30"},
		"folder, too late":      {10, 30, true, "lost-offsets 1 10-30"},
		"oldest file":           {10, 10, false, "missing-file 1 10-20"},
		"oldest file, too late": {10, 30, false, "lost-offsets 1 10-20"},
		"with its mark":         {11, 12, false, "missing-file 1 12-20"},
	} {
		t.Run(name, func(t *testing.T) {
			w := threeFiles(t)
			w.retain(0, 30)
			w.retain(1, c.retained)
			w.expire(c.expired)
			deleted := w.file(1, 0)
			if c.folder {
				deleted = filepath.Dir(deleted)
			}
			w.must(os.RemoveAll(deleted))
			if o := w.run(1, c.want); !o.Complete {
				t.Error(o.stdout)
			}
		})
	}
}

func TestExpiryIsNoFinding(t *testing.T) {
	w := threeFiles(t)
	w.retain(0, 30)
	w.retain(1, 30)
	for _, first := range []int64{10, 30} {
		w.expire(first)
		if o := w.run(0, ""); o.Files > 0 || o.Partitions[0].First != first {
			t.Error(o.stdout)
		}
	}
}

// The files have no topic id, so only their records can tell.
func TestTopicRegrewPastTheArchive(t *testing.T) {
	for name, c := range map[string]struct {
		kept   int // of the 30 archived records
		marker bool
		want   string
	}{
		"same records":              {30, false, ""},
		"recreated":                 {0, false, "recreated-topic 0 0-30"},
		"truncated by one":          {29, false, "recreated-topic 0 0-30"},
		"marker at the last offset": {28, true, "recreated-topic 0 0-30"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before, w := newWorld(t, 1), newWorld(t, 1)
			before.produce(before.client, 30)
			w.store(before.written[0][:29], before.written[0][29:])
			w.produce(w.client, c.kept)
			client := w.connect(kgo.TransactionalID("t"))
			w.must(client.BeginTransaction())
			for i := 0; i == 0 || i < 40 && !c.marker; i++ {
				w.must(client.ProduceSync(t.Context(), kgo.StringRecord("other")).FirstErr())
			}
			w.must(client.EndTransaction(t.Context(), kgo.TryCommit))
			w.produce(w.client, 5)
			if o := w.run(min(len(c.want), 1), c.want); (o.Files > 0) != (c.want == "") {
				t.Error(o.stdout)
			}
		})
	}
}

// Of two runs at once, the one that saw the earlier end has the file that sorts last.
func TestFileThatReachesFurthestIsCompared(t *testing.T) {
	t.Parallel()
	before, w := newWorld(t, 1), newWorld(t, 1)
	before.produce(before.client, 30)
	w.store(before.written[0], before.written[0][:20])
	w.produce(w.client, 25)
	for range 10 {
		w.must(w.client.ProduceSync(t.Context(), kgo.StringRecord("other")).FirstErr())
	}
	w.run(1, "recreated-topic 0 0-30")
}

// The mark of an accepted loss is younger than the file behind the loss.
func TestQuietPartitionOutlivesItsAcceptedLoss(t *testing.T) {
	w := threeFiles(t)
	w.produce(w.client, 10)
	w.retain(1, 34)
	w.run(1, "lost-offsets 1 30-34")
	w.run(1, "", "--accept-loss", "an outage")
	w.retain(0, 40)
	w.retain(1, 40)
	w.expire(40)
	w.run(0, "")
}

func TestUnreadableFileHoldsUpOnePartition(t *testing.T) {
	w := newWorld(t, 2)
	w.useS3()
	w.produce(w.client, 10)
	w.run(0, "")
	w.produce(w.client, 10)
	w.onRequest(func(out http.ResponseWriter, r *http.Request, store http.Handler) {
		if r.Method == http.MethodGet && strings.Contains(r.URL.Path, "partition=0/0") {
			http.Error(out, "<Error><Code>InvalidObjectState</Code></Error>", http.StatusForbidden)
		} else {
			store.ServeHTTP(out, r)
		}
	})
	if o := w.run(3, ""); o.Records != 10 || o.Partitions[0].Lacking != 10 {
		t.Error(o.stdout, o.stderr)
	}
}

func TestSaysWhatWasRead(t *testing.T) {
	w := threeFiles(t)
	w.mentions(w.launch(evctl, w.arguments()...).end().stdout, "checked 2 of 6 existing files; --verify checks all\n")
	w.mentions(w.launch(evctl, w.arguments("--verify")...).end().stdout, "checked 6 of 6 existing files\n")
	w.edit(w.file(1, 2), func(b []byte) []byte { clear(b[len(b)/4:][:64]); return b })
	w.run(1, "damaged-file 1 20-30")
}

func TestRecreatedTopic(t *testing.T) {
	w := threeFiles(t)
	w.ask(&kmsg.DeleteTopicsRequest{TimeoutMillis: 30_000, TopicNames: []string{w.topic}, Topics: []kmsg.DeleteTopicsRequestTopic{{Topic: &w.topic}}})
	w.create(1)
	w.produce(w.client, 50)
	if o := w.run(1, "recreated-topic 0 0-30; recreated-topic 1 0-30", "--accept-loss", "no way round"); o.Files > 0 || o.Complete {
		t.Error(o.stdout)
	}
	w.must(os.Rename(filepath.Join(w.destination, w.topic), filepath.Join(t.TempDir(), w.topic)))
	w.run(0, "")
	w.equal()
}

func TestDamagedFile(t *testing.T) {
	w := threeFiles(t)
	cut := func(b []byte) []byte { return b[:len(b)/2] }
	w.edit(w.file(0, 2), cut)
	w.edit(w.file(1, 1), func(b []byte) []byte { clear(b[len(b)/4:][:64]); return b })
	if f := w.run(1, "damaged-file 0 20-30").Findings[0]; !f.Repaired || f.File != w.file(0, 2) {
		t.Errorf("%+v", f)
	}
	w.run(1, "damaged-file 1 10-20", "--verify")
	w.run(0, "", "--verify")
	w.equal()

	w.retain(0, 13)
	damaged := w.file(0, 1)
	w.edit(damaged, cut)
	if f := w.run(1, "damaged-file 0 10-20", "--verify").Findings[0]; f.Repaired {
		t.Errorf("%+v", f)
	}
	w.must(os.Remove(damaged))
	w.run(1, "lost-offsets 0 10-13", "--verify")
}

// A transaction marker stands in for a compacted record: neither is returned.
func TestDamagedFileIsNotReplacedByFewerRecords(t *testing.T) {
	w := newWorld(t, 1)
	client := w.connect(kgo.TransactionalID("t"))
	w.must(client.BeginTransaction())
	w.produce(client, 5)
	w.must(client.EndTransaction(t.Context(), kgo.TryCommit))
	w.produce(w.client, 5)
	w.store(slices.Insert(w.written[0], 5, kafka.Record{Offset: 5, Time: w.written[0][0].Time}))
	w.edit(w.file(0, 0), func(b []byte) []byte { clear(b[32:48]); return b })
	if o := w.run(1, "damaged-file 0 0-11"); o.Files > 0 {
		t.Error(o.stdout)
	}
}

func TestFileWithoutFooterIsKeptForACompactedTopic(t *testing.T) {
	w := newWorld(t, 1)
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: w.topic,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "cleanup.policy", Value: new("compact")}}}}
	w.produce(w.client, 5)
	w.run(0, "")
	w.ask(request)
	w.edit(w.file(0, 0), func(b []byte) []byte { return b[:len(b)-4] })
	if o := w.run(1, "damaged-file 0 0-5"); o.Files > 0 {
		t.Error(o.stdout)
	}
}

func TestNewerFormatIsNotAddedTo(t *testing.T) {
	w := threeFiles(t)
	w.produce(w.client, 1)
	w.edit(w.file(1, 2), func(b []byte) []byte {
		return bytes.Replace(b, []byte("evctl.archive.version\x18\x011"), []byte("evctl.archive.version\x18\x017"), 1)
	})
	o := w.run(3, "")
	if w.mentions(o.stderr, w.file(1, 2), "format version 7", "upgrade evctl"); o.Files > 0 {
		t.Error(o.stdout)
	}
}

func TestVerifyATimeRange(t *testing.T) {
	w := threeFiles(t)
	const afterTheFirstFile = "2026-03-01T09:30:10Z"
	w.edit(w.file(1, 0), func(b []byte) []byte { clear(b[len(b)/4:][:64]); return b })
	w.mentions(w.launch(evctl, w.arguments("--verify", "--from", afterTheFirstFile)...).end().stdout, "checked 4 of 6 existing files\n")
	w.mentions(w.launch(evctl, w.arguments("--from", "1h")...).end().stderr, "add --verify")
	w.run(0, "", "--verify", "--to", "2026-03-01")
	w.run(1, "damaged-file 1 0-10", "--verify", "--to", afterTheFirstFile)
}

func TestBucketDemandsEncryption(t *testing.T) {
	w := newWorld(t, 1)
	w.useS3()
	w.produce(w.client, 10)
	w.onRequest(func(out http.ResponseWriter, r *http.Request, store http.Handler) {
		const header = "X-Amz-Server-Side-Encryption"
		encrypted := r.Header.Get(header) == "aws:kms" && r.Header.Get(header+"-Aws-Kms-Key-Id") == "alias/events"
		if r.Method == http.MethodPut && !encrypted {
			http.Error(out, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		} else {
			store.ServeHTTP(out, r)
		}
	})
	w.mentions(w.run(3, "").stderr, "set EVCTL_S3_SSE")
	t.Setenv("EVCTL_S3_SSE_KMS_KEY_ID", "alias/events")
	w.mentions(w.start().end().stderr, "needs EVCTL_S3_SSE=aws:kms")
	t.Setenv("EVCTL_S3_SSE", "aws:kms")
	w.run(0, "")
}

func TestNewRecordsAreNoOpenTransaction(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.produce(w.client, 1)
	w.cluster.ControlKey(int16(kmsg.ListOffsets), func(kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.SleepControl(func() { w.client.ProduceSync(t.Context(), &kgo.Record{}) })
		return nil, nil, false
	})
	if o := w.run(0, ""); o.Partitions[0].Waiting != 0 {
		t.Error(o.stdout)
	}
}
