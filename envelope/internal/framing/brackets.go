package framing

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// brackets follows a JSON text just enough to tell where it ends.
type brackets struct {
	depth          int
	begun          bool // something else than space was seen
	quoted, escape bool
	unread         []byte // a line to be fed when it matters
}

// later feeds a line later, but for what tells that the text has begun.
func (b *brackets) later(line []byte) {
	b.unread = line
	b.begun = b.begun || len(bytes.TrimLeft(line, " \t\r\n")) > 0
}

// inString goes on by one byte if that is of a string, with its quotes.
func (b *brackets) inString(c byte) bool {
	switch {
	case b.escape:
		b.escape = false
	case b.quoted:
		b.escape = c == '\\'
		b.quoted = c != '"'
	default:
		b.quoted = c == '"'
		return b.quoted
	}
	return true
}

// skip goes on from i, within brackets, to the next byte that may be a bracket or
// a backslash, eight at a time: of those before, only the number of quotes matters.
func (b *brackets) skip(chunk []byte, i int) int {
	if b.depth <= 0 || b.escape {
		return i
	}
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	var quotes uint64 // an odd number of bits if they are odd
	for ; i < len(chunk); i += 8 {
		var x uint64
		if rest := chunk[i:]; len(rest) >= 8 {
			x = binary.LittleEndian.Uint64(rest)
		} else if len(chunk) >= 8 {
			x = binary.LittleEndian.Uint64(chunk[len(chunk)-8:]) >> (64 - 8*len(rest))
		} else {
			break
		}
		low, ascii := x&^highs, highs&^x
		quote := ascii &^ ((low ^ '"'*ones) + 0x7f*ones)
		low |= 0x20 * ones // makes {|} of [\]
		if marks := ascii & (low + (0x80-'{')*ones) &^ (low + (0x7f-'}')*ones); marks != 0 {
			quotes ^= quote & (marks ^ (marks - 1))
			i += bits.TrailingZeros64(marks) / 8
			break
		}
		quotes ^= quote
	}
	b.quoted = b.quoted != (bits.OnesCount64(quotes)%2 == 1)
	return i
}

// feed goes on to the end of the chunk.
func (b *brackets) feed(chunk []byte) {
	if late := b.unread; late != nil {
		b.unread = nil
		b.feed(late)
	}
	for i := b.skip(chunk, 0); i < len(chunk); i = b.skip(chunk, i+1) {
		c := chunk[i]
		switch {
		case b.inString(c):
		case c == '{' || c == '[':
			b.depth++
		case c == '}' || c == ']':
			b.depth--
		}
		b.begun = b.begun || c != ' ' && c != '\t' && c != '\r' && c != '\n'
	}
}

// closed reports, at the end of a line, whether the text cannot go on: JSON
// strings hold no line breaks.
func (b *brackets) closed() bool { return b.depth <= 0 || b.quoted }

// element goes on to the end of an array's element, and returns how many bytes
// of the chunk are of it.
func (b *brackets) element(chunk []byte) (n int, ended bool) {
	for i := b.skip(chunk, 0); i < len(chunk); i = b.skip(chunk, i+1) {
		switch c := chunk[i]; {
		case b.inString(c):
		case b.depth == 0 && (c == ',' || c == ']' || c == '}'):
			return i, true
		case c == '{' || c == '[':
			b.depth++
		case c == '}' || c == ']':
			if b.depth--; b.depth == 0 {
				return i + 1, true
			}
		}
	}
	return len(chunk), false
}
