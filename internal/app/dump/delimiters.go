package dump

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
)

// A nesting follows JSON text to find the objects at its top level.
type nesting struct {
	depth          int
	quoted, escape bool
	closed         bool // only spaces have followed an object of the top level
	lineStart      bool
}

// feed takes the next byte, and reports whether it starts an object directly after
// another. As in NDJSON, a line that starts with a brace starts a new object, and a
// string ends with its line.
func (n *nesting) feed(c byte) (adjacent bool) {
	if c == '{' && n.lineStart || c == '\n' && n.quoted {
		*n = nesting{}
	}
	closed := n.closed
	n.closed, n.lineStart = closed && c == ' ', c == '\n'
	switch {
	case n.escape:
		n.escape = false
	case n.quoted:
		n.escape, n.quoted = c == '\\', c != '"'
	case c == '"':
		n.quoted = true
	case c == '{' || c == '[':
		n.depth++
		return closed && c == '{'
	case c == '}' || c == ']':
		n.depth = max(0, n.depth-1)
		n.closed = n.depth == 0 && c == '}'
	}
	return false
}

// isConcatenated reports whether text holds objects without a line break between them.
func isConcatenated(text []byte) bool {
	var n nesting
	for _, c := range text {
		if n.feed(c) {
			return true
		}
	}
	return false
}

// A delimiter inserts a line break between concatenated objects.
type delimiter struct {
	r   io.Reader
	at  nesting
	out bytes.Buffer
	err error
}

func (d *delimiter) Read(p []byte) (int, error) {
	if d.out.Len() == 0 && d.err == nil {
		var n, from int
		n, d.err = d.r.Read(p)
		for i, c := range p[:n] {
			if d.at.feed(c) {
				d.out.Write(p[from:i])
				d.out.WriteByte('\n')
				from = i
			}
		}
		d.out.Write(p[from:n])
	}
	if d.out.Len() == 0 {
		return 0, d.err
	}
	return d.out.Read(p)
}

// cutKey finds a JSON object that ends a line after a key and a separator. It returns
// the line with spaces in place of the key, so that columns stay the same. The object
// must be outside the key's brackets: the payload of a truncated event is no value.
func cutKey(line []byte) (value []byte, ok bool) {
	var n nesting
	last := 0
	for i, c := range line {
		if c == '{' && n.depth == 0 && !n.quoted {
			last = i
		}
		n.feed(c)
	}
	if last == 0 || !strings.ContainsRune("\t :,;|=->", rune(line[last-1])) || !json.Valid(line[last:]) {
		return nil, false
	}
	if len(bytes.TrimLeft(line[:last], " ")) == 0 { // indented, whereas a tab follows an empty key
		return nil, false
	}
	return append(bytes.Repeat([]byte(" "), last), line[last:]...), true
}

// isFramed reports whether a value starts with the prefix of Confluent or Glue.
func isFramed(value []byte) bool {
	return bytes.HasPrefix(value, []byte{0, 0}) || bytes.HasPrefix(value, []byte{3, 0}) || bytes.HasPrefix(value, []byte{3, 5})
}

// Lines splits values that are each followed by a line break, and removes nothing from them.
// Only a framed value may contain a line break.
func Lines(r *bufio.Reader) func() (envelope.Record, error) {
	if first, _ := r.Peek(3); isFramed(first) {
		return splitFramed(r, first, 0)
	}
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 0, 1<<16), maxWrapper)
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		n, _, err := bufio.ScanLines(data, atEOF) // its line lacks a final carriage return
		if n == 0 {
			return 0, nil, err
		}
		return n, bytes.TrimSuffix(data[:n], []byte("\n")), err
	})
	return func() (envelope.Record, error) {
		if lines.Scan() {
			return envelope.Record{Text: lines.Bytes()}, lines.Err() // after a failed read, the line may be cut short
		}
		return envelope.Record{}, cmp.Or(lines.Err(), io.EOF)
	}
}

// splitFramed reads framed values that are each followed by a line break. A binary value
// may contain line breaks, so a value ends only where the first bytes of the next prefix
// follow.
func splitFramed(r io.Reader, first []byte, maxBytes int) func() (envelope.Record, error) {
	boundary := append([]byte("\n"), first[:2]...)
	if first[0] == 0 && len(first) > 2 && first[2] == 0 {
		boundary = append(boundary, 0)
	}
	var at envelope.Record
	values := bufio.NewScanner(r)
	values.Buffer(nil, max(maxWrapper, maxBytes))
	values.Split(func(data []byte, atEOF bool) (advance int, value []byte, _ error) {
		prefix := len(data)
		if f, err := wire.Parse(data); err == nil {
			prefix -= len(f.Payload)
		}
		if i := bytes.Index(data[prefix:], boundary); i >= 0 {
			advance, value = prefix+i+1, data[:prefix+i]
		} else if atEOF && len(data) > 0 {
			advance, value = len(data), bytes.TrimSuffix(data, []byte("\n"))
		}
		at.Next += int64(advance)
		return advance, value, nil
	})
	return func() (envelope.Record, error) {
		at.Line, at.Offset = at.Line+1, at.Next
		if values.Scan() {
			at.Text = values.Bytes()
			return at, nil
		}
		if err := values.Err(); errors.Is(err, bufio.ErrTooLong) {
			return at, fmt.Errorf("record %d has no end: want a line break after each value", at.Line)
		} else if err != nil {
			return at, err
		}
		return at, io.EOF
	}
}
