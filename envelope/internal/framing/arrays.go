package framing

import (
	"bytes"
	"fmt"
	"io"
)

// arrays cuts JSON arrays of events, one after another, into their elements.
type arrays struct {
	*Framer
	column   int  // bytes of the line read so far
	open     bool // within an array
	occupied bool // behind an element
	hungry   bool // behind a comma
}

// maxLead bounds the space before an array's first element that beginsArray
// looks through.
const maxLead = 512

// beginsArray reports whether a stream begins with an array that holds objects,
// or nothing.
func beginsArray(r *lookahead) bool {
	open := false
	for n := 1; n <= maxLead; n++ {
		lead, err := r.peek(n)
		if err != nil {
			return false
		}
		switch c := lead[n-1]; {
		case c == ' ' || c == '\t' || c == '\r' || c == '\n':
		case c == '[' && !open:
			open = true
		default:
			return open && (c == '{' || c == ']')
		}
	}
	return false
}

// next returns io.EOF behind the last array.
func (a *arrays) next() (Frame, error) {
	if err := a.gap(); err != nil {
		return Frame{}, err
	}
	fr := Frame{Line: a.line + 1, Column: a.column, Offset: a.offset}
	a.buf = a.buf[:0]
	var b brackets
	for ended := false; !ended; {
		chunk, err := a.ahead()
		if err != nil {
			return Frame{}, a.cut(err)
		}
		var n int
		n, ended = b.element(chunk)
		fr.Size += n
		a.buf = append(a.buf, chunk[:min(n, a.limit+1-len(a.buf))]...)
		a.advance(chunk[:n])
	}
	a.occupied, a.hungry = true, false
	fr.Text = bytes.TrimRight(a.buf, " \t\r\n")
	fr.Size -= len(a.buf) - len(fr.Text)
	fr.Pause = len(a.r.unread()) == 0
	return fr, nil
}

// ahead returns the bytes that are read already, at least one.
func (a *arrays) ahead() ([]byte, error) {
	if _, err := a.r.peek(1); err != nil {
		return nil, err
	}
	return a.r.unread(), nil
}

// advance moves the position past the chunk.
func (a *arrays) advance(chunk []byte) {
	a.offset += int64(len(chunk))
	if last := bytes.LastIndexByte(chunk, '\n'); last >= 0 {
		a.line += bytes.Count(chunk, []byte("\n"))
		a.column = len(chunk) - last - 1
	} else {
		a.column += len(chunk)
	}
	a.r.discard(len(chunk))
}

// gap goes on to the next element.
func (a *arrays) gap() error {
	for {
		next, err := a.r.peek(1)
		if err == io.EOF && !a.open {
			return io.EOF
		}
		if err != nil {
			return a.cut(err)
		}
		switch c := next[0]; {
		case c == ' ' || c == '\t' || c == '\r' || c == '\n':
		case c == '[' && !a.open:
			a.open, a.occupied, a.hungry = true, false, false
		case !a.open:
			return a.wrong("unexpected text after the array: expected another array or the end of the input")
		case c == ',' && a.occupied:
			a.occupied, a.hungry = false, true
		case c == ']' && !a.hungry:
			a.open = false
		case c == ',' || c == ']':
			return a.wrong("expected an event after the comma")
		case a.occupied:
			return a.wrong("expected a comma between the events of the array")
		default:
			return nil
		}
		a.advance(next)
	}
}

// cut is the error of a stream that ends within an array.
func (a *arrays) cut(err error) error {
	if err == io.EOF {
		return fmt.Errorf("line %d, column %d: the array is not closed: %w", a.line+1, a.column+1, io.ErrUnexpectedEOF)
	}
	return err
}

func (a *arrays) wrong(what string) error {
	return fmt.Errorf("line %d, column %d: %s", a.line+1, a.column+1, what)
}
