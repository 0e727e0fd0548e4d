// Package dump extracts events from what tools and services put around them: wrappers
// such as kcat's JSON or an SNS notification, a printed key, and missing delimiters.
// It validates nothing. To add a wrapper, list it in wrappers.
package dump

import (
	"bytes"
	"cmp"
	"fmt"
	"io"

	"github.com/evctl/evctl/envelope"
)

// Counts holds the number of wrappers that were removed, by name, and of [Tombstones].
type Counts map[string]int

// Tombstones is the key in Counts of the records without a value, which are skipped.
const Tombstones = "tombstones"

// maxWrapper is the least size limit of a wrapper, which may hold many escaped events.
const maxWrapper = 16 << 20

// Attach makes r the source of the stream. The first record decides how r is read, so
// that a file of bare events is read at full speed.
func Attach(stream *envelope.Stream, r io.Reader, maxBytes int, counts Counts) {
	first, r := peekRecord(r, maxBytes)
	if isFramed(first) {
		stream.Records, stream.Framed = splitFramed(r, first, maxBytes), true
		return
	}
	limit := max(maxWrapper, maxBytes)
	if isConcatenated(first) {
		r, stream.Stored = &delimiter{r: r}, nil
		first, r = peekRecord(r, maxBytes)
	}
	if len(first) >= maxBytes {
		first, r = peekRecord(r, limit)
	}
	stream.Reader = r
	if _, keyed := cutKey(first); keyed || recognize(first) != nil {
		u := &unwrapper{source: envelope.Split(r, limit), counts: counts, keyed: keyed}
		stream.Reader, stream.Records, stream.Framed = nil, u.next, true
	}
}

// NeedsAttach reports whether the first record of a file shows a dump that [Unwrap] cannot read.
func NeedsAttach(first []byte) bool {
	return bytes.HasPrefix(first, []byte("{")) && (isConcatenated(first) || !mayBeWrapper(first) && recognize(first) != nil)
}

// peekRecord returns the first record of r, and a reader of all of r.
func peekRecord(r io.Reader, limit int) ([]byte, io.Reader) {
	p := &replay{r: r}
	first, _ := envelope.Split(p, limit)() // the second reading reports the error
	p.replaying = true
	return first.Text, p
}

// A replay records what is read, with its error, and then returns it again.
type replay struct {
	r         io.Reader
	seen      bytes.Buffer
	err       error
	replaying bool
}

// maxReplay ends the search for the end of the first record.
const maxReplay = maxWrapper + 1<<20

func (p *replay) Read(b []byte) (n int, err error) {
	switch {
	case p.replaying && p.seen.Len() > 0:
		return p.seen.Read(b)
	case p.err != nil:
		return 0, p.err
	case !p.replaying && p.seen.Len() > maxReplay:
		return 0, io.EOF
	}
	if n, p.err = p.r.Read(b); !p.replaying {
		p.seen.Write(b[:n])
	}
	return n, p.err
}

// Unwrap returns the records of source without their wrappers, and skips tombstones. Each
// record keeps the position of its wrapper.
func Unwrap(source func() (envelope.Record, error), counts Counts) func() (envelope.Record, error) {
	return (&unwrapper{source: source, counts: counts, single: true}).next
}

// UnwrapTopic is Unwrap for a stream with a topic, whose options decide about tombstones.
func UnwrapTopic(source func() (envelope.Record, error), counts Counts) func() (envelope.Record, error) {
	return (&unwrapper{source: source, counts: counts, single: true, keepTombstones: true}).next
}

type unwrapper struct {
	source func() (envelope.Record, error)
	counts Counts
	keyed  bool // a key may be printed before each value
	single bool // offsets count records, so a wrapper of several events is not opened

	keepTombstones bool

	pending []envelope.Record
}

func (u *unwrapper) next() (envelope.Record, error) {
	for len(u.pending) == 0 {
		outer, err := u.source()
		if err == nil && u.single && !u.keepTombstones && isTombstone(outer) {
			if !outer.Outside {
				u.counts[Tombstones]++
			}
			continue
		}
		if err != nil || u.single && (outer.Header != nil || !mayBeWrapper(outer.Text)) {
			return outer, err
		}
		if u.keyed {
			if value, ok := cutKey(outer.Text); ok {
				u.counts["printed key"]++
				outer.Text = value
			} else if bytes.HasSuffix(outer.Text, []byte("\tnull")) {
				u.counts[Tombstones]++
				continue
			}
		}
		if u.pending, err = u.open(nil, outer, 0); err != nil {
			return outer, fmt.Errorf("line %d: %w", outer.Line, err)
		}
		if u.single && len(u.pending) != 1 {
			u.pending = nil
			return outer, nil
		}
		// Each event of a wrapper gets its own offset, so that a run resumes at the next one.
		for i := range u.pending {
			r := &u.pending[i]
			r.Line, r.Offset, r.Next, r.Last = outer.Line, outer.Offset+int64(i), outer.Offset+int64(i)+1, false
			r.Outside, r.Unplaced, r.Origin, r.Time = outer.Outside, outer.Unplaced, outer.Origin, outer.Time
			if i == len(u.pending)-1 {
				r.Next, r.Last = outer.Next, outer.Last
			}
		}
	}
	r := u.pending[0]
	u.pending = u.pending[1:]
	return r, nil
}

// isTombstone reports whether a record has nothing to validate.
func isTombstone(r envelope.Record) bool { return r.Text == nil && !r.IsBinaryCloudEvent() }

// maxDepth limits wrappers within wrappers. A batch of SQS messages that hold SNS
// notifications of EventBridge events has four.
const maxDepth = 6

// open appends the events in a record to all. The data of a CloudEvent is never a wrapper.
func (u *unwrapper) open(all []envelope.Record, r envelope.Record, depth int) ([]envelope.Record, error) {
	w := recognize(r.Text)
	if w == nil || depth == maxDepth || r.IsBinaryCloudEvent() {
		return append(all, r), nil
	}
	inner, err := w.contents()
	if err != nil {
		return nil, err
	}
	switch {
	case w.batch:
	case len(inner) == 0 && !u.single:
		u.counts[Tombstones]++
	default:
		u.counts[w.name]++
	}
	for _, in := range inner {
		if in.Header == nil {
			in.Header = r.Header
		}
		if in.Headers == nil {
			in.Headers = r.Headers
		}
		in.Topic = cmp.Or(r.Topic, in.Topic)
		if !in.Keyed {
			in.Key, in.Keyed = r.Key, r.Keyed
		}
		if all, err = u.open(all, in, depth+1); err != nil {
			return nil, err
		}
	}
	return all, nil
}
