package kafka

import (
	"context"
	"io"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A Record is one event of a partition, in a topic or in an archive. Nil and empty bytes differ.
type Record struct {
	Offset  int64
	Time    time.Time
	Key     []byte
	Value   []byte   // nil in a tombstone
	Headers []Header // in their order; a name may repeat
	Removed []Header // those of a sink's file that were stated not to be the producer's, as stored
	Last    bool     // no other is at hand yet

	KeyUnknown bool // the record is from a file that has lost its key, or may misread it
}

// A Header is a name and a value.
type Header = kgo.RecordHeader

// Header returns the last header of that name, nil if it is without a value or
// there is none.
func (r Record) Header(name string) []byte {
	for _, h := range slices.Backward(r.Headers) {
		if h.Key == name {
			return h.Value
		}
	}
	return nil
}

// A Reader returns the records of a range, one after another, then io.EOF.
// Control records are passed over.
type Reader struct {
	Range
	Skipped int64 // offsets between a group's committed offset and the range

	ctx        context.Context
	batches    chan []*kgo.Record
	batch      []*kgo.Record
	gone       chan struct{} // closed when nobody reads any more
	ended      bool          // batches is closed; known to the delivery alone
	next, done atomic.Int64  // offsets
	held       atomic.Int64  // see Hold
	revoked    atomic.Bool
	later      atomic.Int64 // the offset of the first record after Period
	silent     atomic.Int64 // records that were expected and did not come
}

func newReader(ctx context.Context, r Range) *Reader {
	reader := &Reader{Range: r, ctx: ctx, batches: make(chan []*kgo.Record, 2), gone: make(chan struct{})}
	reader.next.Store(r.From)
	reader.done.Store(r.From)
	reader.later.Store(math.MaxInt64)
	return reader
}

// Next returns the next record that the range's Period holds.
func (r *Reader) Next() (Record, error) {
	for {
		if record, err := r.NextOfAnyTime(); err != nil || r.Period.Holds(record.Time) {
			return record, err
		}
	}
}

// NextOfAnyTime is Next with the records outside the Period too.
func (r *Reader) NextOfAnyTime() (Record, error) {
	for len(r.batch) == 0 {
		select {
		case batch, more := <-r.batches:
			if !more {
				return Record{}, io.EOF
			}
			r.batch = batch
		case <-r.ctx.Done():
			return Record{}, context.Cause(r.ctx)
		}
	}
	first := r.batch[0]
	r.batch = r.batch[1:]
	at := storedTime(first.Timestamp)
	if !(Period{To: r.Period.To}).Holds(at) {
		r.later.CompareAndSwap(math.MaxInt64, first.Offset)
	}
	return Record{Offset: first.Offset, Time: at, Key: first.Key, Value: first.Value, Headers: first.Headers, Last: len(r.batch) == 0}, nil
}

// Done tells that everything before an offset needs no second look. A group goes
// on there.
func (r *Reader) Done(offset int64) { r.done.Store(offset) }

// Hold is Done for work whose result is not stored yet. The other members of a group do
// not wait for it, but the offset is committed only by [Member.Commit].
func (r *Reader) Hold(offset int64) { r.held.Store(offset) }

// Revoked reports that the group took the partition away. Its next reader starts at
// the offset that was Done, and so repeats what was only held.
func (r *Reader) Revoked() bool { return r.revoked.Load() }

// worked returns the offset up to which the records are done or held.
func (r *Reader) worked() int64 { return max(r.done.Load(), r.held.Load()) }

// Reached returns the offset that reading came to: all before it was returned,
// or is no event.
func (r *Reader) Reached() int64 { return r.next.Load() }

// Silent counts the offsets at the end of the range that compaction has removed.
func (r *Reader) Silent() int64 { return r.silent.Load() }

// hand passes records on; false means that the range has ended.
func (r *Reader) hand(records []*kgo.Record) bool {
	var batch []*kgo.Record
	next := r.next.Load()
	for _, record := range records {
		if record.Offset >= r.To {
			next = r.To
			break
		}
		next = max(next, record.Offset+1) // a probe may be past control records
		if !record.Attrs.IsControl() {
			batch = append(batch, record)
		}
	}
	if len(batch) > 0 {
		select {
		case r.batches <- batch:
		case <-r.gone:
			return false
		case <-r.ctx.Done():
			return false
		}
	}
	r.next.Store(next)
	return next < r.To
}

// skipRest ends a range whose last offsets compaction has removed.
func (r *Reader) skipRest() {
	r.silent.Store(r.To - r.next.Load())
	r.next.Store(r.To)
	r.end()
}

// end says that no more will come.
func (r *Reader) end() {
	if !r.ended {
		r.ended = true
		close(r.batches)
	}
}
