//go:build broker && linux

package archive

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A smaller run ends before its memory has levelled off.
var records = flag.Int("records", 1_000_000, "events in the smaller topic; the larger has ten times as many")

// ledger fills a topic with made-up ledger events, whose ids are random.
func ledger(t *testing.T, topic string, partitionCount, count int) *world {
	w := worldAt(t, os.Getenv("EVCTL_BROKER"), topic, partitionCount)
	random := rand.New(rand.NewPCG(1, 2))
	id := func() string { return fmt.Sprintf("%016x%016x", random.Uint64(), random.Uint64()) }
	for i := range count {
		account := i % 50_000
		value := fmt.Appendf(nil, `{"event_id":%q,"event_type":"ledger.entry_posted","schema_version":3,"schema_ref":"events/ledger.entry_posted@3",`+
			`"aggregate_type":"account","aggregate_id":"acct_%08d","aggregate_version":%d,"writer_epoch":1,"origin_region":"eu-west-1","occurred_at":%q,`+
			`"producer":"ledger-service","correlation_id":%q,"payload":{"entry_id":%q,"transfer_id":%q,"direction":"debit","amount_minor":%d,"currency":"EUR","balance_after_minor":%d}}`,
			id(), account, i/50_000+1, time.UnixMilli(1772357400000+int64(i)).UTC().Format(time.RFC3339Nano), id(), id(), id(), random.IntN(100_000), random.IntN(10_000_000))
		w.client.Produce(t.Context(), &kgo.Record{Partition: int32(account % partitionCount), Key: fmt.Appendf(nil, "acct_%08d", account), Value: value,
			Headers: []kgo.RecordHeader{{Key: "event_type", Value: []byte("ledger.entry_posted")}}}, nil)
	}
	w.must(w.client.Flush(t.Context()))
	return w
}

type cost struct {
	wall, cpu   time.Duration
	peak, bytes int64
}

// measure returns the median of three runs by time. The peak is sampled, because a child's
// own figure starts at the memory of the process that forked it.
func (w *world) measure(run func() (p *process, finish func() (bytes int64))) cost {
	var costs []cost
	for range 3 {
		start, ended, peak := time.Now(), make(chan struct{}), make(chan int64)
		p, finish := run()
		go func() {
			for most := int64(0); ; {
				status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Process.Pid))
				if _, rest, ok := strings.Cut(string(status), "VmHWM:"); ok {
					most, _ = strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
				}
				select {
				case <-ended:
					peak <- most << 10
					return
				case <-time.After(20 * time.Millisecond):
				}
			}
		}()
		bytes := finish()
		wall := time.Since(start)
		close(ended)
		costs = append(costs, cost{wall, p.ProcessState.UserTime() + p.ProcessState.SystemTime(), <-peak, bytes})
	}
	slices.SortFunc(costs, func(a, b cost) int { return int(a.wall - b.wall) })
	return costs[1]
}

func (w *world) log(what string, count int, c cost) cost {
	w.Logf("%s: %d records, %.0f a second, %.2f µs of CPU and %d bytes each", what, count, float64(count)/c.wall.Seconds(), float64(c.cpu.Microseconds())/float64(count), c.bytes/int64(count))
	return c
}

func (w *world) archiveCost(count int) cost {
	c := w.measure(func() (*process, func() int64) {
		w.must(os.RemoveAll(w.destination))
		p := w.start("--timeout", "0")
		return p, func() int64 {
			o := w.expect(p.end(), 0, "")
			if o.Records != int64(count) {
				w.Fatalf("archived %d of %d records", o.Records, count)
			}
			return o.Bytes
		}
	})
	return w.log(fmt.Sprintf("evctl, %d partitions, peak %d MiB", len(w.written), c.peak>>20), count, c)
}

func TestBrokerRateAndMemory(t *testing.T) {
	n := *records
	small, wide := ledger(t, "small", 6, n).archiveCost(n), ledger(t, "wide", 300, n).archiveCost(n)
	w := ledger(t, "large", 6, 10*n)
	large, dump := w.archiveCost(10*n), filepath.Join(t.TempDir(), "dump.zst")
	peer := w.log("kcat and zstd", 10*n, w.measure(func() (*process, func() int64) {
		p := w.launch("bash", "-o", "pipefail", "-c", `kcat -b "$0" -t large -C -e -q -K ' ' | zstd -qf -o "$1"`, w.broker, dump)
		return p, func() int64 {
			w.expect(p.end(), 0, "")
			info, err := os.Stat(dump)
			w.must(err)
			return info.Size()
		}
	}))
	ratio := peer.wall.Seconds() / large.wall.Seconds()
	if t.Logf("evctl has %.2f times the rate", ratio); ratio < 1.2 {
		t.Error("want 1.2")
	}
	if max(large.peak, wide.peak) > small.peak*3/2 {
		t.Error("memory grows by more than half")
	}
}

func TestBrokerGroup(t *testing.T) {
	w := worldAt(t, os.Getenv("EVCTL_BROKER"), "shared", 40)
	w.produce(w.client, 3000)
	flags := []string{"--group", "archive", "--parallel", "1", "--file-size", "16KiB"}
	killed, others := w.start(flags...), []*process{w.start(flags...), w.start(flags...)}
	for files := 0; files < 100; time.Sleep(10 * time.Millisecond) {
		found, _ := filepath.Glob(filepath.Join(w.destination, "*", "*", "*.parquet"))
		files = len(found)
	}
	_ = killed.Process.Kill()
	killed.end()
	for _, p := range others {
		o := w.expect(p.end(), 0, "")
		if t.Logf("a member stored %d records", o.Records); !o.Complete {
			t.Error(o.stdout)
		}
	}
	w.equal()
}
