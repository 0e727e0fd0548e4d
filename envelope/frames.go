package envelope

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
)

// A frame is the text of one event in a stream.
type frame struct {
	text []byte // at most the limit; valid until the next frame is read, if it is not lent
	line int    // of its first byte, from 1
	size int    // of the event in bytes, which may be more than text holds

	column int   // bytes of that line before it
	offset int64 // bytes of the stream before it
	next   int64 // offset behind it, if that is not offset + size
	pause  bool  // what comes next was not read yet

	outside  bool   // see Record.Outside
	unplaced bool   // see Record.Unplaced
	origin   string // see Record.Origin

	header *wireHeader // what stood before the text; nil if nothing did
	lent   bool        // the text lies in what framer.swap returns
}

// end returns the offset behind the frame.
func (f *frame) end() int64 { return cmp.Or(f.next, f.offset+int64(f.size)) }

// A framer cuts a stream into events. An event ends with its line if its
// brackets are closed there, as in NDJSON; else it goes on, as in an indented
// document, until they are. A line that begins with a brace begins an event in
// any case, so that one cut short spoils no other. Blank lines and a byte order
// mark at the start are passed over. A stream that begins with an array of
// objects is read as arrays, one after another. It holds no more than one event,
// of at most limit bytes.
type framer struct {
	r      *lookahead
	limit  int
	line   int   // lines read so far
	tail   int   // bytes of the last line's break
	offset int64 // bytes read so far
	buf    []byte
	array  *arrays // nil if the stream is none

	lends bool // whoever asks for events knows of errSpent and swap
	lent  bool // some are, since the last swap
}

func newFramer(r io.Reader, limit int) *framer {
	f := &framer{r: newLookahead(r), limit: limit}
	if mark, _ := f.r.peek(3); string(mark) == "\xef\xbb\xbf" {
		f.r.discard(3)
		f.offset = 3
	}
	if beginsArray(f.r) {
		f.array = &arrays{framer: f}
	}
	return f
}

// errSpent tells that what was read is lent, but for the start of the next event.
var errSpent = errors.New("the read buffer is still in use")

// next returns io.EOF after the last event. It returns errSpent if swap must be
// called before it can go on.
func (f *framer) next() (fr frame, err error) {
	err = f.read(&fr)
	return fr, err
}

// read is next into an empty frame.
func (f *framer) read(fr *frame) (err error) {
	switch {
	case f.array != nil:
		*fr, err = f.array.next()
	case f.plain(fr):
	case f.lent:
		err = errSpent
	default:
		*fr, err = f.lines()
	}
	return err
}

// lines copies the next event line by line.
func (f *framer) lines() (frame, error) {
	fr := f.begin()
	var b brackets
	for {
		if b.begun && f.atBrace() {
			break
		}
		n, err := f.readLine(&b)
		if err != nil && err != io.EOF {
			return frame{}, err
		}
		fr.size += n
		if err == io.EOF && !b.begun {
			return frame{}, io.EOF
		}
		if err == io.EOF || b.begun && f.ends(&b) {
			break
		}
		if !b.begun {
			fr = f.begin()
		}
	}
	fr.text = bytes.TrimRight(f.buf, "\r\n")
	fr.size -= f.tail
	fr.pause = len(f.r.unread()) == 0
	return fr, nil
}

// plain takes the next event as it lies in memory if it and the line behind it
// begin with a brace and were read already, as most do.
func (f *framer) plain(fr *frame) bool {
	ahead := f.r.unread()
	n := bytes.IndexByte(ahead, '\n')
	if n < 0 || n > f.limit || n+1 == len(ahead) || ahead[0] != '{' || ahead[n+1] != '{' {
		return false
	}
	fr.line, fr.offset = f.line+1, f.offset
	if fr.text = ahead[:n]; ahead[n-1] == '\r' {
		fr.text = bytes.TrimRight(fr.text, "\r")
	}
	fr.size, fr.lent = len(fr.text), f.lends
	f.lent = f.lends
	f.r.discard(n + 1)
	f.line++
	f.offset += int64(n + 1)
	return true
}

// swap returns the memory of the frames that were lent, and goes on in spare,
// which may be nil. If none were, it returns spare.
func (f *framer) swap(spare []byte) (lent []byte) {
	if !f.lent {
		return spare
	}
	f.lent = false
	return f.r.exchange(spare)
}

func (f *framer) begin() frame {
	f.buf = f.buf[:0]
	return frame{line: f.line + 1, offset: f.offset}
}

func (f *framer) atBrace() bool {
	c, _ := f.r.peek(1)
	return len(c) > 0 && c[0] == '{'
}

// ends reports whether an event ends with the line that was read: without a
// look at its brackets if the next line, should that be read already, begins an
// event.
func (f *framer) ends(b *brackets) bool {
	if len(b.unread) > 0 && len(f.r.unread()) > 0 && f.atBrace() {
		return true
	}
	b.feed(nil)
	return b.closed()
}

// readLine reads to the end of the line, and keeps what the limit allows. It
// returns io.EOF at the end of the stream, with or without bytes before it.
func (f *framer) readLine(b *brackets) (size int, err error) {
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
