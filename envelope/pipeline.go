package envelope

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/evctl/evctl/envelope/internal/framing"
	"github.com/evctl/evctl/envelope/internal/ordering"
)

// A batch ends with the event that brings it to one of these.
const (
	batchBytes  = 1 << 17
	batchEvents = 1 << 10
)

// An entry is one event of a batch.
type entry struct {
	frame
	result   result
	stamp    ordering.Stamp
	stamped  bool
	keyed    bool // see Record.Keyed
	key      recordKey
	occurred time.Time // with Stream.Times
}

// A batch is a piece of a stream that one worker judges.
type batch struct {
	lent    []byte // memory of a framer, or to be given to it
	text    []byte // of the entries that do not lie there
	entries []entry
	judged  chan struct{} // receives when the worker is done
	err     error         // why the entry behind the last that was judged was not
	done    int           // entries judged
}

func (b *batch) reset() {
	clear(b.entries)
	b.text, b.entries, b.err, b.done = b.text[:0], b.entries[:0], nil, 0
}

// room returns one more entry, which add takes into the batch.
func (b *batch) room() *entry {
	n := len(b.entries)
	b.entries = slices.Grow(b.entries, 1)
	e := &b.entries[:n+1][n]
	e.frame = frame{}
	return e
}

func (b *batch) add(e *entry) {
	if !e.Lent {
		e.Text = b.keep(e.Text)
	}
	if e.keyed {
		e.key.value = b.keep(e.key.value)
	}
	b.entries = b.entries[:len(b.entries)+1]
}

// keep copies bytes into the batch.
func (b *batch) keep(text []byte) []byte {
	start := len(b.text)
	b.text = append(b.text, text...)
	return b.text[start:len(b.text):len(b.text)] // of an older array if that grows: as good
}

func (b *batch) full() bool { return len(b.text) >= batchBytes || len(b.entries) == batchEvents }

// A cut is the end of a stream as those see it who read it, in turns.
type cut struct {
	*stream
	ordered, free chan *batch

	mu          sync.Mutex
	next        func(*entry) error
	swap        func(spare []byte) []byte // see framing.Framer.Swap
	seen, taken int
	ended       bool  // ordered is closed
	err         error // other than io.EOF; set before that
}

// run reads the stream, has workers judge it, and takes what they found into
// account in order. There are at most as many batches as free holds.
func (s *stream) run(ctx context.Context, next func(*entry) error, swap func([]byte) []byte) error {
	workers := s.Workers
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	batches := 2*workers + 2
	c := &cut{stream: s, next: next, swap: swap, ordered: make(chan *batch, batches), free: make(chan *batch, batches)}
	for range batches {
		c.free <- &batch{judged: make(chan struct{}, 1)}
	}
	judging, stop := context.WithCancel(ctx)
	var group sync.WaitGroup
	defer group.Wait()
	defer stop()
	take := func() *batch { return c.read(judging) }
	if s.archive.file == nil || workers > maxReaders {
		take = ahead(&group, take, batches)
	}
	for range workers {
		group.Go(func() { c.work(judging, take) })
	}
	for b := range c.ordered {
		<-b.judged
		if err := s.collect(b); err != nil {
			if errors.Is(err, errEnough) {
				return nil
			}
			return err
		}
		b.reset()
		c.free <- b
	}
	return c.err
}

// errEnough ends a stream at its first fault.
var errEnough = errors.New("an invalid event was found")

// maxReaders bounds the workers that read a plain file themselves, so that a batch
// stays in the cache of one processor. Reading is a sixth of the work: more of
// them, or those who had to unpack it, would wait for each other.
const maxReaders = 4

// ahead has one goroutine read up to so many batches before they are taken.
func ahead(group *sync.WaitGroup, read func() *batch, batches int) (take func() *batch) {
	ready := make(chan *batch, batches)
	group.Go(func() {
		defer close(ready)
		for b := read(); b != nil; b = read() {
			ready <- b
		}
	})
	return func() *batch { return <-ready }
}

func (c *cut) work(ctx context.Context, take func() *batch) {
	for b := take(); b != nil; b = take() {
		c.validateBatch(ctx, b)
		b.judged <- struct{}{}
		runtime.Gosched() // it is collected while it is in the cache
	}
}

// read returns the next batch; nil once the stream has ended, or ctx has.
func (c *cut) read(ctx context.Context) (b *batch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return nil
	}
	select {
	case b = <-c.free:
		c.ended = !c.fill(ctx, b)
		b.lent = c.swap(b.lent)
		c.ordered <- b
	case <-ctx.Done():
		c.ended, c.err = true, fmt.Errorf("read %s: %w", c.Name, ctx.Err())
	}
	if c.ended {
		close(c.ordered)
	}
	return b
}

// fill reads one batch; false means that it is the last.
func (c *cut) fill(ctx context.Context, b *batch) bool {
	for lent := false; !b.full(); {
		if c.Limit > 0 && c.taken == c.Limit {
			return false
		}
		e, err := b.room(), error(nil)
		if !lent { // else this one is in memory, too, or ends the batch
			err = ctx.Err()
		}
		if err == nil {
			err = c.next(e)
		}
		lent = e.Lent
		if err == framing.ErrSpent {
			return true
		}
		if err == io.EOF {
			return false
		}
		if err != nil {
			c.err = fmt.Errorf("read %s: %w", c.Name, err)
			return false
		}
		if e.Offset < c.From {
			continue
		}
		if !e.outside {
			if c.seen++; c.Sample > 1 && (c.seen-1)%c.Sample > 0 {
				continue
			}
			c.taken++
		}
		b.add(e)
		if e.Pause {
			return true
		}
	}
	return true
}

// collect takes a batch into account.
func (s *stream) collect(b *batch) error {
	if !s.Unordered {
		for i := range b.entries[:b.done] {
			s.history.Prefetch(&b.entries[i].stamp)
		}
	}
	for i := range b.entries[:b.done] {
		invalid := s.summary.Invalid
		if err := s.event(&b.entries[i]); err != nil {
			b.done, b.err = i, err
			break
		}
		if s.FailFast && s.summary.Invalid > invalid {
			b.err = errEnough
			break
		}
	}
	if s.Progress != nil {
		s.Progress(s.summary, s.offset)
	}
	if errors.Is(b.err, errEnough) {
		return errEnough
	}
	if b.err != nil {
		return fmt.Errorf("%s:%d: %w", s.Name, b.entries[b.done].Line, b.err)
	}
	return nil
}
