package inbox_test

import (
	"context"
	"crypto/rand"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for " + what)
		}
	}
}

// A vendor is a handler whose calls for the value "slow" last until it answers.
type vendor struct {
	answer             chan struct{}
	waiting, cancelled atomic.Int32
}

func newVendor() *vendor { return &vendor{answer: make(chan struct{})} }

func (v *vendor) handle(ctx context.Context, value []byte) error {
	if string(value) != "slow" {
		return nil
	}
	v.waiting.Add(1)
	defer v.waiting.Add(-1)
	select {
	case <-v.answer:
		return nil
	case <-ctx.Done():
		v.cancelled.Add(1)
		return ctx.Err()
	}
}

func (v *vendor) awaitCalls(t *testing.T, n int32) {
	t.Helper()
	await(t, "slow calls", func() bool { return v.waiting.Load() == n })
}

func (b broker) produceEach(values ...string) {
	for p := range partitions {
		for _, value := range values {
			b.produce(p, []byte(value))
		}
	}
}

func TestSlowCallsHoldTheirOwnPartitions(t *testing.T) {
	t.Parallel()
	b, v := newBroker(t), newVendor()
	for p := 1; p < partitions; p++ {
		for _, value := range []string{"before", "slow", "after"} {
			b.produce(p, []byte(value))
		}
	}
	b.options.Workers = partitions
	stop := b.consume("g", v.handle)
	v.awaitCalls(t, partitions-1)
	for range 3 {
		b.produce(0, []byte("quick"))
	}
	want := each(1)
	want[0] = 3
	b.awaitOffsets("g", want)

	stop()
	if v.waiting.Load() != 0 {
		t.Error("Consume returned before its calls")
	}
	b.awaitOffsets("g", want)
	close(v.answer)
	b.consume("g", v.handle)
	b.awaitOffsets("g", each(3))
}

func TestWorkersLimitSlowCallsToo(t *testing.T) {
	t.Parallel()
	for workers, want := range map[int]int32{0: 4, 2: 2} {
		b, v := newBroker(t), newVendor()
		b.produceEach("slow")
		b.options.Workers = workers
		b.consume("g", v.handle)
		v.awaitCalls(t, want)
		if time.Sleep(time.Second); v.waiting.Load() != want {
			t.Errorf("%d calls with Workers %d, want %d", v.waiting.Load(), workers, want)
		}
		close(v.answer)
		b.awaitOffsets("g", each(1))
	}
}

// polled counts the bytes that the client has passed on.
type polled struct{ atomic.Int64 }

func (p *polled) OnFetchRecordUnbuffered(r *kgo.Record, polled bool) {
	if polled {
		p.Add(int64(len(r.Value)))
	}
}

func TestBacklogOfASlowPartitionStaysAtTheBroker(t *testing.T) {
	t.Parallel()
	const records, size = 100, 100_000
	b, v, taken := newBroker(t), newVendor(), new(polled)
	b.produce(0, []byte("slow"))
	for i := range records {
		value := make([]byte, size)
		rand.Read(value)
		value[0] = byte(i)
		b.produce(0, value)
	}
	var next atomic.Int32
	b.options.Client = []kgo.Opt{kgo.WithHooks(taken)}
	b.consume("g", func(ctx context.Context, value []byte) error {
		if len(value) == size && int32(value[0]) != next.Add(1)-1 {
			t.Errorf("record %d is out of order", value[0])
		}
		return v.handle(ctx, value)
	})
	for i := range int64(10) {
		b.produce(1, []byte("quick"))
		b.awaitOffsets("g", [partitions]int64{0, i + 1})
	}
	if n := taken.Load(); n > 3<<20 {
		t.Errorf("%d bytes wait behind the slow call", n)
	}
	close(v.answer)
	b.awaitOffsets("g", [partitions]int64{records + 1, 10})
	if next.Load() != records {
		t.Errorf("%d of %d records were handled", next.Load(), records)
	}
}

// The partitions have full queues, and so are paused, when they leave and when they come back.
func TestRebalanceCancelsOnlyTheCallsOfRevokedPartitions(t *testing.T) {
	t.Parallel()
	b, first, second := newBroker(t), newVendor(), newVendor()
	large := string(make([]byte, 600_000))
	b.produceEach("before", "slow", large, large)
	var revoked atomic.Int32
	b.options.Workers = partitions
	own := b
	own.options.Client = []kgo.Opt{kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
		revoked.Add(int32(len(topics[topic])))
	})}
	own.consume("g", first.handle)
	first.awaitCalls(t, partitions)
	stopSecond := b.consume("g", func(ctx context.Context, value []byte) error {
		if string(value) != "slow" || first.cancelled.Load() != partitions/2 {
			t.Errorf("the new owner got %.10q after %d calls were cancelled", value, first.cancelled.Load())
		}
		return second.handle(ctx, value)
	})
	second.awaitCalls(t, partitions/2)
	if first.waiting.Load() != partitions/2 || revoked.Load() != partitions/2 {
		t.Errorf("%d calls go on, and the caller's callback saw %d partitions", first.waiting.Load(), revoked.Load())
	}
	b.awaitOffsets("g", each(1))
	stopSecond()
	first.awaitCalls(t, partitions)
	close(first.answer)
	b.awaitOffsets("g", each(4))
}

func TestLostPartitionStartsAgainAtItsCommittedOffset(t *testing.T) {
	t.Parallel()
	b, v := newBroker(t), newVendor()
	b.produceEach("before", "slow", "after")
	var lost, after atomic.Int32
	b.options.Workers = partitions
	b.options.Client = []kgo.Opt{kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) { lost.Add(1) })}
	b.consume("g", func(ctx context.Context, value []byte) error {
		if string(value) == "after" {
			after.Add(1)
		}
		return v.handle(ctx, value)
	})
	v.awaitCalls(t, partitions)
	b.awaitOffsets("g", each(1))
	b.cluster.ControlKey(kmsg.Heartbeat.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind().(*kmsg.HeartbeatResponse)
		response.ErrorCode = kerr.IllegalGeneration.Code
		return response, nil, true
	})
	await(t, "the loss", func() bool { return lost.Load() > 0 })
	v.awaitCalls(t, partitions)
	b.awaitOffsets("g", each(1))
	close(v.answer)
	b.awaitOffsets("g", each(3))
	if v.cancelled.Load() != partitions || after.Load() != partitions {
		t.Errorf("%d calls were cancelled, and %d later records handled", v.cancelled.Load(), after.Load())
	}
}

// Members come and go. Within a partition, calls never overlap, and no record is skipped.
func TestRebalancesKeepTheOrder(t *testing.T) {
	t.Parallel()
	for name, balancer := range map[string]kgo.GroupBalancer{"cooperative": kgo.CooperativeStickyBalancer(), "eager": kgo.RangeBalancer()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const records = 200
			b := newBroker(t)
			b.options.Client = []kgo.Opt{kgo.Balancers(balancer)}
			for i := range records * partitions {
				b.produce(i%partitions, []byte(strconv.Itoa(i)))
			}
			var calling [partitions]sync.Mutex
			var next [partitions]atomic.Int32
			handle := func(_ context.Context, value []byte) error {
				i, _ := strconv.Atoi(string(value))
				if !calling[i%partitions].TryLock() {
					t.Errorf("record %d overlaps another call", i)
					return nil
				}
				defer calling[i%partitions].Unlock()
				if want := next[i%partitions].Swap(int32(i/partitions + 1)); int32(i/partitions) > want {
					t.Errorf("offset %d arrived before %d", i/partitions, want)
				}
				time.Sleep(10 * time.Millisecond)
				return nil
			}
			stop := b.consume("g", handle)
			for range 4 {
				previous := stop
				stop = b.consume("g", handle)
				time.Sleep(700 * time.Millisecond)
				previous()
			}
			b.awaitOffsets("g", each(records))
			for p := range next {
				if next[p].Load() != records {
					t.Errorf("partition %d is committed, and handled up to %d", p, next[p].Load())
				}
			}
		})
	}
}
