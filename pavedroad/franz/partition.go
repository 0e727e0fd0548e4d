package franz

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/internal/traceparent"
)

const (
	// A partition is not fetched while its queue has queueBytes. So it holds less than that, plus one fetch.
	queueBytes     = 1 << 20
	recordOverhead = 384 // bytes of a queued record besides its value

	minRedelivery = 100 * time.Millisecond
	maxRedelivery = 10 * time.Second
)

// A partition handles its records in order, in a goroutine of its own. It lasts for one assignment.
type partition struct {
	topicPartition
	member *member
	client *kgo.Client

	calls       context.Context
	stop        context.CancelFunc // lets the call in progress finish
	cancelCall  context.CancelFunc // stops too
	stopped     chan struct{}
	uncommitted atomic.Pointer[kgo.Record] // the last record handled, or nil if it is committed
	delivery    atomic.Pointer[delivery]   // nil between calls

	added chan struct{}
	mu    sync.Mutex
	queue []*kgo.Record // its head is being handled
	size  int           // of the queue

	paused       bool          // the client does not fetch the partition
	refused      bool          // it backs off after a failed fetch
	refetchDelay time.Duration // of the last back-off; 0 once records have arrived
}

func startPartition(ctx context.Context, client *kgo.Client, m *member, key topicPartition) *partition {
	p := &partition{topicPartition: key, member: m, client: client, stopped: make(chan struct{}), added: make(chan struct{}, 1)}
	calls, cancelCall := context.WithCancel(ctx)
	running, stop := context.WithCancel(calls)
	p.calls, p.cancelCall, p.stop = calls, cancelCall, stop
	go func() {
		defer close(p.stopped)
		p.run(running)
	}()
	return p
}

// run delivers the head of the queue until running ends, with back-off while one record fails.
func (p *partition) run(running context.Context) {
	for delay := minRedelivery; running.Err() == nil; {
		head := p.head(running)
		n, err := p.deliver(running, head)
		if n > 0 {
			p.uncommitted.Store(head[n-1])
			p.remove(n)
			delay = minRedelivery
		}
		if n == len(head) || running.Err() != nil {
			continue
		}
		r := head[n]
		if errors.Is(err, inbox.ErrTooOld) {
			p.member.halt(fmt.Errorf("franz: stopped at offset %d of %s, partition %d: %w", r.Offset, r.Topic, r.Partition, err))
			return
		}
		p.member.log.Error("franz: a record failed and will be delivered again", "topic", r.Topic, "partition", r.Partition, "offset", r.Offset, "error", err)
		sleep.For(running, delay/2+rand.N(delay/2))
		delay = min(2*delay, maxRedelivery)
	}
}

// deliver makes one call, unless running ends first. A result that contradicts itself commits nothing.
func (p *partition) deliver(running context.Context, head []*kgo.Record) (handled int, err error) {
	err = p.member.workers.do(running, func() (err error) {
		records := make([]inbox.Record, len(head))
		for i, r := range head {
			// The handler may keep or change the value.
			records[i] = inbox.Record{Value: bytes.Clone(r.Value), Origin: inbox.Origin{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset}}
			for _, header := range r.Headers {
				records[i].Traceparent = string(header.Value)
			}
		}
		handled, err = p.call(records)
		if handled < 0 || handled > len(head) || (err == nil) != (handled == len(head)) {
			handled, err = 0, errors.Join(err, fmt.Errorf("the handler counted %d of %d records; want all and no error, or fewer and an error", handled, len(head)))
		}
		return err
	})
	return handled, err
}

func (p *partition) call(records []inbox.Record) (int, error) {
	p.delivery.Store(&delivery{records[0].Origin.Offset, time.Now()})
	defer p.delivery.Store(nil)
	if p.member.timeout == 0 {
		return p.member.handle(p.calls, records)
	}
	ctx, cancel := context.WithTimeout(p.calls, p.member.timeout)
	defer cancel()
	return p.member.handle(ctx, records)
}

// detach copies what is needed of a fetched record, which keeps the whole response in memory.
// The copy has no header but the last traceparent.
func detach(r *kgo.Record) *kgo.Record {
	own := &kgo.Record{Topic: r.Topic, Partition: r.Partition, LeaderEpoch: r.LeaderEpoch, Offset: r.Offset, Value: bytes.Clone(r.Value)}
	for _, header := range r.Headers {
		if header.Key == traceparent.Name {
			own.Headers = []kgo.RecordHeader{{Key: traceparent.Name, Value: bytes.Clone(header.Value)}}
		}
	}
	return own
}

func (p *partition) add(records []*kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range records {
		p.queue = append(p.queue, detach(r))
		p.size += sizeOf(r)
	}
	p.refetchDelay = 0
	p.pauseOrResume()
	select {
	case p.added <- struct{}{}:
	default:
	}
}

// head waits for the records of a call. It returns none if ctx ends first.
func (p *partition) head(ctx context.Context) []*kgo.Record {
	for {
		p.mu.Lock()
		queue := p.queue
		p.mu.Unlock()
		if len(queue) > 0 {
			return queue[:min(len(queue), p.member.batchSize)]
		}
		select {
		case <-p.added:
		case <-ctx.Done():
			return nil
		}
	}
}

func (p *partition) remove(n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.queue[:n] {
		p.size -= sizeOf(r)
	}
	clear(p.queue[:n])
	p.queue = p.queue[n:]
	p.pauseOrResume()
}

// drop empties the queue of a stopped partition. A pause would outlast the assignment.
func (p *partition) drop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue, p.size, p.refused = nil, 0, false
	p.pauseOrResume()
}

// pauseOrResume pauses the fetching while the queue is full or the partition backs off.
func (p *partition) pauseOrResume() {
	pause := p.size >= queueBytes || p.refused
	switch {
	case pause && !p.paused:
		p.client.PauseFetchPartitions(map[string][]int32{p.topic: {p.number}})
	case p.paused && !pause:
		p.client.ResumeFetchPartitions(map[string][]int32{p.topic: {p.number}})
	}
	p.paused = pause
}

func sizeOf(r *kgo.Record) int { return len(r.Value) + recordOverhead }
