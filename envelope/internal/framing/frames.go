// Package framing cuts a stream of bytes into events: NDJSON, indented documents or JSON
// arrays. It validates nothing.
package framing

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// A Frame is the text of one event in a stream.
type Frame struct {
	Text []byte // at most the limit; valid until the next frame is read, unless Lent
	Line int    // of its first byte, from 1
	Size int    // of the event in bytes, which may be more than Text holds

	Column int   // bytes of that line before it
	Offset int64 // bytes of the stream before it
	Pause  bool  // what comes next was not read yet
	Lent   bool  // Text lies in the buffer that [Framer.Swap] returns
}

// A Framer cuts a stream into events. An event ends with its line if its
// brackets are closed there, as in NDJSON; else it goes on, as in an indented
// document, until they are. A line that begins with a brace begins an event in
// any case, so that one cut short spoils no other. Blank lines and a byte order
// mark at the start are passed over. A stream that begins with an array of
// objects is read as arrays, one after another. It holds no more than one event,
// of at most limit bytes.
type Framer struct {
	r      *lookahead
	limit  int
	line   int   // lines read so far
	tail   int   // bytes of the last line's break
	offset int64 // bytes read so far
	buf    []byte
	array  *arrays // nil if the stream is none

	Lends bool // the caller handles ErrSpent and calls Swap
	lent  bool // a frame was lent since the last Swap
}

// New returns a Framer for events of at most limit bytes. It reads the start of the stream.
func New(r io.Reader, limit int) *Framer {
	f := &Framer{r: newLookahead(r), limit: limit}
	if mark, _ := f.r.peek(3); string(mark) == "\xef\xbb\xbf" {
		f.r.discard(3)
		f.offset = 3
	}
	if beginsArray(f.r) {
		f.array = &arrays{Framer: f}
	}
	return f
}

// ErrSpent tells that what was read is lent, but for the start of the next event.
var ErrSpent = errors.New("the read buffer is still in use")

// Next returns io.EOF after the last event. It returns ErrSpent if Swap must be
// called before it can go on.
func (f *Framer) Next() (fr Frame, err error) {
	err = f.Read(&fr)
	return fr, err
}

// Read is Next into an empty frame.
func (f *Framer) Read(fr *Frame) (err error) {
	switch {
	case f.array != nil:
		*fr, err = f.array.next()
	case f.plain(fr):
	case f.lent:
		err = ErrSpent
	default:
		*fr, err = f.lines()
	}
	return err
}

// lines copies the next event line by line.
func (f *Framer) lines() (Frame, error) {
	fr := f.begin()
	var b brackets
	for {
		if b.begun && f.atBrace() {
			break
		}
		n, err := f.readLine(&b)
		if err != nil && err != io.EOF {
			return Frame{}, err
		}
		fr.Size += n
		if err == io.EOF && !b.begun {
			return Frame{}, io.EOF
		}
		if err == io.EOF || b.begun && f.ends(&b) {
			break
		}
		if !b.begun {
			fr = f.begin()
		}
	}
	fr.Text = bytes.TrimRight(f.buf, "\r\n")
	fr.Size -= f.tail
	fr.Pause = len(f.r.unread()) == 0
	return fr, nil
}

// plain takes the next event as it lies in memory if it and the line behind it
// begin with a brace and were read already, as most do.
func (f *Framer) plain(fr *Frame) bool {
	ahead := f.r.unread()
	n := bytes.IndexByte(ahead, '\n')
	if n < 0 || n > f.limit || n+1 == len(ahead) || ahead[0] != '{' || ahead[n+1] != '{' {
		return false
	}
	fr.Line, fr.Offset = f.line+1, f.offset
	if fr.Text = ahead[:n]; ahead[n-1] == '\r' {
		fr.Text = bytes.TrimRight(fr.Text, "\r")
	}
	fr.Size, fr.Lent = len(fr.Text), f.Lends
	f.lent = f.Lends
	f.r.discard(n + 1)
	f.line++
	f.offset += int64(n + 1)
	return true
}

// Swap returns the memory of the frames that were lent, and goes on in spare,
// which may be nil. If none were, it returns spare.
func (f *Framer) Swap(spare []byte) (lent []byte) {
	if !f.lent {
		return spare
	}
	f.lent = false
	return f.r.exchange(spare)
}

func (f *Framer) begin() Frame {
	f.buf = f.buf[:0]
	return Frame{Line: f.line + 1, Offset: f.offset}
}

func (f *Framer) atBrace() bool {
	c, _ := f.r.peek(1)
	return len(c) > 0 && c[0] == '{'
}

// ends reports whether an event ends with the line that was read: without a
// look at its brackets if the next line, should that be read already, begins an
// event.
func (f *Framer) ends(b *brackets) bool {
	if len(b.unread) > 0 && len(f.r.unread()) > 0 && f.atBrace() {
		return true
	}
	b.feed(nil)
	return b.closed()
}

// readLine reads to the end of the line, and keeps what the limit allows. It
// returns io.EOF at the end of the stream, with or without bytes before it.
func (f *Framer) readLine(b *brackets) (size int, err error) {
	for {
		chunk, err := f.r.line()
		size += len(chunk)
		// a line break at the limit is no part of the event
		kept := chunk[:min(len(chunk), f.limit+len("\r\n")-len(f.buf))]
		f.buf = append(f.buf, kept...)
		if whole := err == nil && len(f.buf) == len(chunk); whole {
			b.later(f.buf)
		} else {
			b.feed(chunk)
		}
		if err == bufio.ErrBufferFull {
			continue
		}
		if size > 0 {
			f.line++
		}
		f.offset += int64(size)
		f.tail = len(chunk) - len(bytes.TrimRight(chunk, "\r\n"))
		return size, err
	}
}
