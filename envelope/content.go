package envelope

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/program"
)

// An ordering.Content stands for the value of an event, however it is spaced and whatever
// the order of its members. It is a hash of 63 bits, which is compared with that
// of one other event of the same id or version, never looked for among all. Or it
// tells where the event is stored: few events come twice, so that reading those
// again costs less than hashing all.
//
// The bits of a content that is no hash: this mark, the offset, the size.
const (
	stored   ordering.Content = 1 << 63
	sizeBits                  = 16
)

func hashed(hash uint64) ordering.Content { return ordering.Content(hash) &^ stored }

// contentOf hashes a text that is known to be JSON.
func contentOf(text []byte) ordering.Content {
	m := program.Get(text)
	defer m.Free()
	return hashed(m.Hash(m.Space(0)))
}

// content is contentOf for an event whose fields are known.
func (r *reading) content() ordering.Content {
	if r.extra {
		return hashed(r.m.Hash(r.m.Space(0)))
	}
	return hashed(r.m.HashWalk(&program.Walk{Names: r.fields, Seen: r.seen, Plain: r.scanned, Starts: r.start[:], Ends: r.end[:]}))
}

// An archive reads earlier events of a stream again.
type archive struct {
	file io.ReaderAt // nil if there is no way back
	text []byte
	err  error // once it is set, nothing that same has said since holds
}

// locate returns a content that leads to the frame, if there can be one.
func (a *archive) locate(f *frame) (c ordering.Content, ok bool) {
	return stored | ordering.Content(f.Offset)<<sizeBits | ordering.Content(len(f.Text)), a.file != nil && len(f.Text) < 1<<sizeBits && f.Offset < 1<<(63-sizeBits)
}

// same reports whether an earlier event has the value of the entry.
func (a *archive) same(past ordering.Content, e *entry) bool {
	if past&stored != 0 {
		if a.err = a.read(past); a.err != nil || bytes.Equal(a.text, e.Text) {
			return true
		}
		if !isJSON(a.text) {
			a.err = errChanged
			return true
		}
		past = contentOf(a.text)
	}
	if e.stamp.Content&stored != 0 {
		return past == contentOf(e.Text)
	}
	return past == e.stamp.Content
}

var errChanged = errors.New("the file was modified while being read; validate a copy of it")

func (a *archive) read(c ordering.Content) error {
	size := int(c % (1 << sizeBits))
	a.text = slices.Grow(a.text[:0], size)[:size]
	switch n, err := a.file.ReadAt(a.text, int64(c&^stored>>sizeBits)); {
	case n == size:
		return nil
	case err == io.EOF:
		return errChanged
	default:
		return fmt.Errorf("reread the earlier event with this id: %w", err)
	}
}

func isJSON(text []byte) bool {
	m := program.Get(text)
	defer m.Free()
	end := m.PassOver(m.Space(0), 0)
	return end >= 0 && m.End(end) >= 0
}
