package archive

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestCopiesWhatIsNew(t *testing.T) {
	for _, store := range []string{"folder", "s3"} {
		t.Run(store, func(t *testing.T) {
			w := newWorld(t, 3)
			if store == "s3" {
				w.useS3()
			}
			w.run(0, "")
			for _, count := range []int{500, 7, 0} {
				w.produce(w.client, count)
				if o := w.run(0, "", "--file-size", "8KiB"); !o.Complete || o.Records != int64(3*count) || count == 500 && o.Files < 9 || count == 0 && o.Files > 0 {
					t.Errorf("after %d new records in each partition: %s", count, o.stdout)
				}
				w.equal()
			}
			w.mentions(w.launch(evctl, w.arguments("-v", "--verify")...).end().stdout, "orders/2: the archive has offsets 0 to 506\n", "added 0 records in 0 files (0 B); the archive is up to date\n")
		})
	}
}

func TestTwoAtOnce(t *testing.T) {
	w := newWorld(t, 3)
	w.produce(w.client, 2000)
	first, second := w.start("--file-size", "8KiB"), w.start("--file-size", "11KiB")
	w.expect(first.end(), 0, "")
	w.expect(second.end(), 0, "")
	w.equal()
}

func TestKilledAtEachUpload(t *testing.T) {
	w := newWorld(t, 2)
	w.useS3()
	w.produce(w.client, 600)
	for kill := int32(1); kill <= 6; kill++ {
		var uploads atomic.Int32
		reached := make(chan struct{})
		w.onRequest(func(out http.ResponseWriter, r *http.Request, store http.Handler) {
			if r.Method != http.MethodPut || uploads.Add(1) != kill {
				store.ServeHTTP(out, r)
				return
			}
			_, _ = io.Copy(io.Discard, r.Body)
			close(reached)
			<-r.Context().Done()
		})
		p := w.start("--file-size", "2KiB", "--parallel", "1")
		<-reached
		w.must(p.Process.Kill())
		p.end()
	}
	w.intercept.Store(nil)
	temporary := filepath.Join(os.TempDir(), ".evctl-upload-*")
	before, _ := filepath.Glob(temporary)
	w.run(0, "")
	w.equal()
	if after, _ := filepath.Glob(temporary); len(before) == 0 || len(after) > 0 {
		t.Errorf("temporary files: %v, then %v", before, after)
	}
}

func TestFailedUploadHoldsUpOnePartition(t *testing.T) {
	for name, answer := range map[string]func(http.ResponseWriter, *http.Request){
		"refused": func(out http.ResponseWriter, _ *http.Request) {
			http.Error(out, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		},
		"cut": func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.CopyN(io.Discard, r.Body, 100)
			panic(http.ErrAbortHandler)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.useS3()
			w.produce(w.client, 50)
			w.onRequest(func(out http.ResponseWriter, r *http.Request, store http.Handler) {
				if r.Method == http.MethodPut && strings.Contains(r.URL.Path, "partition=1/0") {
					answer(out, r)
				} else {
					store.ServeHTTP(out, r)
				}
			})
			o := w.run(3, "")
			w.mentions(o.stderr, "archive orders/1: upload s3://events/prod/eu/orders/partition=1/0", "hint: ")
			if got := w.read(); o.Complete || o.Records != 100 || o.Partitions[1].Lacking != 50 || len(got[1]) > 0 {
				t.Error(o.stdout)
			}
			w.intercept.Store(nil)
			w.run(0, "")
			w.equal()
		})
	}
}

func TestUnreadableBucketIsNoDamage(t *testing.T) {
	w := newWorld(t, 1)
	w.useS3()
	w.produce(w.client, 40_000) // several blocks
	w.run(0, "")
	var reads, every atomic.Int32
	w.onRequest(func(out http.ResponseWriter, r *http.Request, store http.Handler) {
		if r.Header.Get("Range") != "" && reads.Add(1)%every.Load() == 0 {
			out = cutResponse{out}
		}
		store.ServeHTTP(out, r)
	})
	every.Store(2)
	w.equal()
	every.Store(1)
	w.mentions(w.run(3, "").stderr, "read s3://events/prod/eu/orders/partition=0/0")
}

type cutResponse struct{ http.ResponseWriter }

func (c cutResponse) Write(p []byte) (int, error) {
	_, _ = c.ResponseWriter.Write(p[:len(p)/2])
	_ = http.NewResponseController(c.ResponseWriter).Flush()
	panic(http.ErrAbortHandler)
}

func TestFullDisk(t *testing.T) {
	w := newWorld(t, 1)
	w.produce(w.client, 2000)
	o := w.expect(w.launch("sh", append([]string{"-c", `ulimit -f 8 && exec "$0" "$@"`, evctl}, w.arguments()...)...).end(), 3, "")
	w.mentions(o.stderr, "archive orders/0: ", w.destination)
	if left, _ := os.ReadDir(w.destination); len(left) != 1 || len(w.read()[0]) > 0 {
		t.Errorf("left behind: %v", left)
	}
	w.run(0, "")
	w.equal()
}

func TestTransactions(t *testing.T) {
	w, ctx := newWorld(t, 1), context.Background()
	client := w.connect(kgo.TransactionalID("t"))
	transact := func(count int, end kgo.TransactionEndTry) {
		w.must(client.BeginTransaction())
		w.produce(client, count)
		w.must(client.EndTransaction(ctx, end))
	}
	transact(3, kgo.TryAbort)
	w.written[0] = nil
	w.run(0, "") // a file without records
	transact(5, kgo.TryCommit)
	w.must(client.BeginTransaction())
	w.produce(client, 2)
	w.produce(w.client, 1)
	if o := w.run(0, ""); o.Records != 5 || o.Partitions[0].Waiting != 3 || o.Partitions[0].Next != 10 {
		t.Error(o.stdout)
	}
	w.must(client.EndTransaction(ctx, kgo.TryCommit))
	w.run(0, "")
	w.equal()
}

// No file may claim offsets that did not come.
func TestFetchFailsWithinARange(t *testing.T) {
	w := newWorld(t, 1)
	for range 12 {
		w.produce(w.client, 5000) // more than one fetch
	}
	var fetches atomic.Int32
	var healed atomic.Bool
	w.cluster.ControlKey(int16(kmsg.Fetch), func(request kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.KeepControl()
		fetch := request.(*kmsg.FetchRequest)
		if healed.Load() || len(fetch.Topics) == 0 || fetches.Add(1) == 1 {
			return nil, nil, false
		}
		refusal := kmsg.NewFetchResponseTopicPartition()
		refusal.ErrorCode = kerr.TopicAuthorizationFailed.Code
		response := fetch.ResponseKind().(*kmsg.FetchResponse)
		response.Topics = []kmsg.FetchResponseTopic{{Topic: fetch.Topics[0].Topic, TopicID: fetch.Topics[0].TopicID,
			Partitions: []kmsg.FetchResponseTopicPartition{refusal}}}
		return response, nil, true
	})
	w.mentions(w.run(3, "").stderr, "archive orders/0: ", "permission denied")
	healed.Store(true)
	w.run(0, "")
	w.equal()
}

func TestGroupSharesPartitions(t *testing.T) {
	w := newWorld(t, 6)
	w.useS3()
	w.produce(w.client, 20)
	// Files are stored only once two members upload, one partition at a time each.
	var mu sync.Mutex
	var uploading []string
	both := make(chan struct{})
	w.onRequest(func(out http.ResponseWriter, r *http.Request, store http.Handler) {
		if r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, ".parquet") {
			mu.Lock()
			if uploading = append(uploading, r.URL.Path); len(uploading) == 2 {
				close(both)
			}
			mu.Unlock()
			<-both
		}
		store.ServeHTTP(out, r)
	})
	var joins atomic.Int32
	joined := make(chan struct{})
	w.cluster.ControlKey(int16(kmsg.JoinGroup), func(request kmsg.Request) (kmsg.Response, error, bool) {
		if w.cluster.KeepControl(); request.(*kmsg.JoinGroupRequest).MemberID != "" && joins.Add(1) == 2 {
			close(joined)
		}
		return nil, nil, false
	})
	w.cluster.ControlKey(int16(kmsg.SyncGroup), func(kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.KeepControl()
		w.cluster.SleepControl(func() { <-joined })
		return nil, nil, false
	})
	first, second := w.start("--group", "g", "--parallel", "1"), w.start("--group", "g", "--parallel", "1")
	a, b := w.expect(first.end(), 0, ""), w.expect(second.end(), 0, "")
	if !a.Complete || !b.Complete || a.Records == 0 || b.Records == 0 || a.Records+b.Records != 120 {
		t.Errorf("%s%s", a.stdout, b.stdout)
	}
	w.equal()
	w.produce(w.client, 5)
	w.run(0, "", "--group", "g")
	w.equal()
}

func TestGroupOfConsumersIsLeftAlone(t *testing.T) {
	w := newWorld(t, 2)
	w.produce(w.client, 5)
	w.connect(kgo.ConsumerGroup("billing"), kgo.ConsumeTopics(w.topic)).PollFetches(t.Context())
	w.mentions(w.run(3, "", "--group", "billing").stderr, "group billing is in use by other consumers")
}

func TestBadArguments(t *testing.T) {
	w := newWorld(t, 1)
	w.useS3()
	topic, file := "kafka://"+w.broker+"/orders", filepath.Join(t.TempDir(), "file")
	w.must(os.WriteFile(file, nil, 0o600))
	for _, c := range []struct {
		args []string
		exit int
		want string
	}{
		{[]string{"out", topic}, 2, "out is not a topic address"},
		{[]string{topic + "x", "out"}, 2, "topic not found"},
		{[]string{topic, ""}, 2, "the destination is empty"},
		{[]string{topic, "gs://b"}, 2, "gs:// is not supported"},
		{[]string{topic, "s3://"}, 2, "want s3://BUCKET/PREFIX"},
		{[]string{topic, "s3://me:secret@events"}, 2, "must not contain credentials"},
		{[]string{topic, "s3://absent"}, 3, "list s3://absent/orders: NoSuchBucket"},
		{[]string{topic, file}, 3, "not a directory"},
		{[]string{topic, "out", "--file-size", "128"}, 2, "--file-size"},
		{[]string{topic, "out", "--parallel", "0"}, 2, "--parallel"},
		{[]string{topic, "out", "--accept-loss", ""}, 2, "needs a reason"},
	} {
		p := w.launch(evctl, slices.Insert(c.args, 0, "archive")...)
		o := p.end()
		if left, _ := os.ReadDir(p.Dir); o.exit != c.exit || !strings.Contains(o.stderr, c.want) || strings.Contains(o.stderr, "secret") || len(left) > 0 {
			t.Errorf("%q: exit code %d, files %v\n%s", c.args, o.exit, left, o.stderr)
		}
	}
}
