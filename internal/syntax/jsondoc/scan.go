package jsondoc

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
	"unsafe"
)

// scan reads a text that is plainly JSON, without an error to word: it returns
// nil at the first doubt, and the caller asks the decoder. Nodes, members and
// items are allocated by the hundred, strings without escapes not at all: they
// are parts of source, which is the text again.
// Those with escapes go to room, as far as they fit.
func scan(text []byte, source string, room []byte) (root *Node, values int) {
	if !utf8.Valid(text) {
		return nil, 0
	}
	s := scanner{text: source, bytes: text, unescaped: room, openItems: make([]*Node, 0, 16), openMembers: make([]Member, 0, min(len(text)/32, 64))}
	root, end := s.value(s.space(0), 0)
	if root == nil || s.space(end) != len(text) {
		return nil, 0
	}
	return root, int(s.values)
}

// A scanner's methods take the offset to read at and return the offset after
// what they have read; nil or false says that it is not what they read.
type scanner struct {
	text  string
	bytes []byte // the same text

	values  int32 // so far
	nodes   []Node
	used    int      // of nodes
	members []Member // not used yet
	items   []*Node  // not used yet

	openItems   []*Node // of the arrays that are being read
	openMembers []Member
	unescaped   []byte // room for strings with escapes
}

// block is the largest number of nodes that are allocated at once: 8 KB.
const block = 85

// room returns how many of what takes so many bytes of text to allocate for
// the text from i on.
func (s *scanner) room(i, bytes int) int {
	return min(block, 2+(len(s.text)-i)/bytes)
}

func (s *scanner) node(kind Kind, start, end int) *Node {
	if s.used == len(s.nodes) {
		s.nodes, s.used = make([]Node, s.room(start, 32)), 0
	}
	n := &s.nodes[s.used]
	s.used++
	n.Kind, n.Ordinal, n.Start, n.End = kind, s.values, start, end
	s.values++
	return n
}

// at returns the byte at i, or 0 at the end.
func (s *scanner) at(i int) byte {
	if i < len(s.text) {
		return s.text[i]
	}
	return 0
}

func (s *scanner) space(i int) int {
	if s.at(i) > ' ' {
		return i
	}
	return spaceEnd(s.bytes, i)
}

const spaces = 0x2020202020202020 // eight of them

// spaceEnd returns where the white space from i on ends.
func spaceEnd(b []byte, i int) int {
	for i < len(b) && (b[i] == ' ' || b[i] == '\n' || b[i] == '\r' || b[i] == '\t') {
		i++
		for len(b)-i >= 8 && binary.LittleEndian.Uint64(b[i:]) == spaces {
			i += 8
		}
	}
	return i
}

func (s *scanner) value(i, depth int) (*Node, int) {
	if depth > MaxDepth {
		return nil, i
	}
	switch s.at(i) {
	case '{':
		return s.object(i, depth)
	case '[':
		return s.array(i, depth)
	case '"':
		text, end, ok := s.quoted(i)
		if !ok {
			return nil, end
		}
		n := s.node(String, i, end)
		n.Text = text
		return n, end
	case 'n':
		return s.literal(i, "null", Null)
	case 't':
		n, end := s.literal(i, "true", Bool)
		if n != nil {
			n.Bool = true
		}
		return n, end
	case 'f':
		return s.literal(i, "false", Bool)
	}
	return s.number(i)
}

func (s *scanner) literal(i int, word string, kind Kind) (*Node, int) {
	if !strings.HasPrefix(s.text[i:], word) {
		return nil, i
	}
	end := i + len(word)
	return s.node(kind, i, end), end
}

func (s *scanner) number(start int) (*Node, int) {
	i := start
	if s.at(i) == '-' {
		i++
	}
	whole := s.digits(i)
	if whole == i || s.text[i] == '0' && whole > i+1 {
		return nil, i
	}
	i = whole
	if s.at(i) == '.' {
		fraction := i + 1
		if i = s.digits(fraction); i == fraction {
			return nil, i
		}
	}
	if s.at(i)|0x20 == 'e' {
		exponent := i + 1
		if c := s.at(exponent); c == '+' || c == '-' {
			exponent++
		}
		if i = s.digits(exponent); i == exponent {
			return nil, i
		}
	}
	n := s.node(Number, start, i)
	n.Text = s.text[start:i]
	return n, i
}

// digits returns where the digits from i on end.
func (s *scanner) digits(i int) int {
	for s.at(i)-'0' <= 9 {
		i++
	}
	return i
}

func (s *scanner) array(start, depth int) (*Node, int) {
	n := s.node(Array, start, start)
	first := len(s.openItems)
	i := s.space(start + 1)
	for more := s.at(i) != ']'; more; {
		var item *Node
		if item, i = s.value(i, depth+1); item == nil {
			return nil, i
		}
		s.openItems = append(s.openItems, item)
		i = s.space(i)
		if more = s.at(i) == ','; more {
			i = s.space(i + 1)
		}
	}
	if s.at(i) != ']' {
		return nil, i
	}
	n.Items = keep(&s.items, s.openItems[first:], s.room(i, 128))
	s.openItems = s.openItems[:first]
	n.End = i + 1
	return n, n.End
}

func (s *scanner) object(start, depth int) (*Node, int) {
	n := s.node(Object, start, start)
	first := len(s.openMembers)
	i := s.space(start + 1)
	for more := s.at(i) != '}'; more; {
		var ok bool
		if i, ok = s.member(i, depth+1); !ok {
			return nil, i
		}
		if more = s.at(i) == ','; more {
			i = s.space(i + 1)
		}
	}
	if s.at(i) != '}' {
		return nil, i
	}
	n.Members = keep(&s.members, s.openMembers[first:], s.room(i, 64))
	s.openMembers = s.openMembers[:first]
	n.End = i + 1
	if !n.indexed() {
		return nil, i
	}
	return n, n.End
}

// member reads a name and a value, and the space behind them.
func (s *scanner) member(i, depth int) (int, bool) {
	if depth > MaxDepth || s.at(i) != '"' {
		return i, false
	}
	name, i, ok := s.quoted(i)
	if i = s.space(i); !ok || s.at(i) != ':' {
		return i, false
	}
	value, i := s.value(s.space(i+1), depth)
	if value == nil {
		return i, false
	}
	s.openMembers = append(s.openMembers, Member{Name: name, Value: value})
	return s.space(i), true
}

// keep copies what a finished array or object holds to the front of the free
// ones; if these are too few, it allocates that many anew.
func keep[T any](free *[]T, list []T, room int) []T {
	n := len(list)
	if n == 0 {
		return nil
	}
	if len(*free) < n {
		*free = make([]T, max(n, room))
	}
	kept := (*free)[:n:n]
	*free = (*free)[n:]
	copy(kept, list)
	return kept
}

// quoted reads a string from its opening quote on.
func (s *scanner) quoted(i int) (text string, end int, ok bool) {
	end = plainEnd(s.bytes, i+1)
	switch s.at(end) {
	case '"':
		return s.text[i+1 : end], end + 1, true
	case '\\':
		return s.escaped(i + 1)
	}
	return "", end, false
}

// escaped reads a string with escapes, from behind its opening quote.
func (s *scanner) escaped(i int) (string, int, bool) {
	text := s.unescaped
	for {
		if text, i = appendShort(slices.Grow(text, min(len(s.text)-i, 256)), s.bytes, i); s.at(i) == '"' {
			break
		}
		size := 1
		switch c := s.at(i); {
		case c < ' ':
			size = 0
		case c != '\\':
			text = append(text, c)
		case shortEscapes[s.at(i+1)] != 0:
			text, size = append(text, shortEscapes[s.at(i+1)]), 2
		default:
			text, size = unescape(text, s.text[i:])
		}
		if i += size; size == 0 {
			return "", i, false
		}
	}
	s.unescaped = text[len(text):]
	return view(text), i + 1, true
}

// special marks the first quote, backslash or control character of eight
// bytes: with the high bit of its byte, the lowest that is set. A borrow
// reaches only the bytes above it.
func special(w uint64) uint64 {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	quote, backslash := w^ones*'"', w^ones*'\\'
	return ((quote-ones)&^quote | (backslash-ones)&^backslash | (w-spaces)&^w) & highs
}

func isSpecial(c byte) bool { return c == '"' || c == '\\' || c < ' ' }

// plainEnd returns where the first special byte from i on stands, or the length.
func plainEnd(b []byte, i int) int {
	for ; len(b)-i >= 8; i += 8 {
		if found := special(binary.LittleEndian.Uint64(b[i:])); found != 0 {
			return i + bits.TrailingZeros64(found)/8
		}
	}
	for i < len(b) && !isSpecial(b[i]) {
		i++
	}
	return i
}

// appendShort appends the plain bytes and short escapes from i on, as far as
// there is room for whole words, and returns where it stopped.
func appendShort(text, b []byte, i int) ([]byte, int) {
	room, n := text[:cap(text)], len(text)
	for i+9 <= len(b) && n+8 <= len(room) {
		w := binary.LittleEndian.Uint64(b[i : i+8])
		binary.LittleEndian.PutUint64(room[n:n+8], w)
		found := special(w)
		if found == 0 {
			i, n = i+8, n+8
			continue
		}
		plain := bits.TrailingZeros64(found) >> 3
		i, n = i+plain, n+plain
		c := shortEscapes[b[i+1]]
		if b[i] != '\\' || c == 0 {
			break
		}
		room[n] = c
		i, n = i+2, n+1
	}
	return room[:n], i
}

// view returns bytes that do not change any more as a string, without a copy.
func view(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// unescape appends what the escape \u at the start of s stands for and returns
// the length of the escape, or 0 if it is none.
func unescape(text []byte, s string) ([]byte, int) {
	high := codeUnit(s)
	if high >= 0 && !utf16.IsSurrogate(high) {
		return utf8.AppendRune(text, high), 6
	}
	if high >= 0 && len(s) >= 12 {
		if r := utf16.DecodeRune(high, codeUnit(s[6:])); r != utf8.RuneError {
			return utf8.AppendRune(text, r), 12
		}
	}
	return text, 0
}

// shortEscapes are the characters that a backslash and a letter stand for.
var shortEscapes = [256]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

// codeUnit reads the escape \uXXXX at the start of s; -1 if it is none.
func codeUnit(s string) rune {
	if len(s) < 6 || s[0] != '\\' || s[1] != 'u' {
		return -1
	}
	var r rune
	for _, c := range []byte(s[2:6]) {
		switch {
		case c-'0' <= 9:
			r = r<<4 | rune(c-'0')
		case c|0x20 >= 'a' && c|0x20 <= 'f':
			r = r<<4 | rune(c|0x20-'a'+10)
		default:
			return -1
		}
	}
	return r
}
