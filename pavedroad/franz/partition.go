package franz

import (
	"bytes"
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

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

	added chan struct{}
	mu    sync.Mutex
	queue []*kgo.Record // the first is being handled
	size  int           // of the queue
}

func startPartition(ctx context.Context, client *kgo.Client, m *member, key topicPartition) *partition {
	p := &partition{topicPartition: key, member: m, client: client, stopped: make(chan struct{}), added: make(chan struct{}, 1)}
	calls, cancelCall := context.WithCancel(ctx)
	running, stop := context.WithCancel(calls)
	p.calls, p.cancelCall, p.stop = calls, cancelCall, stop
	go func() {
		defer close(p.stopped)
		for r := p.first(running); r != nil && p.deliver(running, r); r = p.first(running) {
			p.uncommitted.Store(r)
			p.removeFirst(r)
		}
	}()
	return p
}

// deliver calls the handler until it succeeds, and reports whether it did so before running ended.
func (p *partition) deliver(running context.Context, r *kgo.Record) bool {
	for delay := minRedelivery; ; delay = min(2*delay, maxRedelivery) {
		// The handler may keep or change the value.
		err := p.member.workers.do(running, func() error { return p.member.handle(r.Context, bytes.Clone(r.Value)) })
		if err == nil || running.Err() != nil {
			return err == nil
		}
		p.member.log.Error("franz: a record failed and will be delivered again", "topic", r.Topic, "partition", r.Partition, "offset", r.Offset, "error", err)
		sleep(running, delay/2+rand.N(delay/2))
	}
}

// detach copies what is needed of a fetched record, which keeps the whole response in memory.
// The copy's Context is that of its calls.
func (p *partition) detach(r *kgo.Record) *kgo.Record {
	ctx := p.calls
	for _, header := range r.Headers {
		if header.Key == traceparent.Name {
			ctx = traceparent.With(p.calls, string(header.Value))
		}
	}
	return &kgo.Record{Topic: r.Topic, Partition: r.Partition, LeaderEpoch: r.LeaderEpoch, Offset: r.Offset, Value: bytes.Clone(r.Value), Context: ctx}
}

func (p *partition) add(records []*kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	size := p.size
	for _, r := range records {
		p.queue = append(p.queue, p.detach(r))
		size += sizeOf(r)
	}
	p.resize(size)
	select {
	case p.added <- struct{}{}:
	default:
	}
}

// first waits for a record. It returns nil if ctx ends first.
func (p *partition) first(ctx context.Context) *kgo.Record {
	for {
		p.mu.Lock()
		queue := p.queue
		p.mu.Unlock()
		if len(queue) > 0 {
			return queue[0]
		}
		select {
		case <-p.added:
		case <-ctx.Done():
			return nil
		}
	}
}

func (p *partition) removeFirst(r *kgo.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue[0], p.queue = nil, p.queue[1:]
	p.resize(p.size - sizeOf(r))
}

// drop empties the queue of a stopped partition. A pause would outlast the assignment.
func (p *partition) drop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = nil
	p.resize(0)
}

// resize pauses the fetching while the queue is full.
func (p *partition) resize(size int) {
	switch wasFull, full := p.size >= queueBytes, size >= queueBytes; {
	case full && !wasFull:
		p.client.PauseFetchPartitions(map[string][]int32{p.topic: {p.number}})
	case wasFull && !full:
		p.client.ResumeFetchPartitions(map[string][]int32{p.topic: {p.number}})
	}
	p.size = size
}

func sizeOf(r *kgo.Record) int { return len(r.Value) + recordOverhead }
