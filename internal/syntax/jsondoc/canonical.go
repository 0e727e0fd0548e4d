package jsondoc

import (
	"bytes"
	"slices"

	"github.com/go-json-experiment/json/jsontext"
)

// Canonical returns text in the form of RFC 8785, except that numbers keep their spelling.
// It fails on invalid JSON, duplicate names and invalid UTF-8. Digests of the result are
// stored, so it must never change.
func Canonical(text []byte) ([]byte, error) {
	// jsontext can sort members too, but copies a value once for each object around it.
	compact := jsontext.Value(bytes.Clone(text))
	if err := compact.Format(); err != nil {
		return nil, err
	}
	s := sorter{text: compact, objects: map[int]object{}}
	s.index()
	return s.write(make([]byte, 0, len(compact)), 0, len(compact)), nil
}

// A sorter writes valid JSON without white space with its members in order.
type sorter struct {
	text    []byte
	objects map[int]object // by the offset of the opening brace
}

type object struct {
	members []span
	end     int
}

// A span is one member, from its name to the end of its value.
type span struct {
	order      []byte
	start, end int
}

func (s *sorter) index() {
	type container struct {
		start   int
		members []span
	}
	var open []container
	for i := 0; i < len(s.text); i++ {
		c := s.text[i]
		switch {
		case c == '{' || c == '[':
			open = append(open, container{start: i})
		case c == '"':
			start := i
			if i = s.closingQuote(i); i+1 < len(s.text) && s.text[i+1] == ':' {
				inner := &open[len(open)-1]
				inner.members = append(inner.members, span{order: utf16Order(s.text[start : i+1]), start: start})
			}
		case c == ',' || c == '}' || c == ']':
			inner := open[len(open)-1]
			if n := len(inner.members); n > 0 {
				inner.members[n-1].end = i
			}
			if c == ',' {
				continue
			}
			if open = open[:len(open)-1]; len(inner.members) > 1 {
				slices.SortFunc(inner.members, func(a, b span) int { return bytes.Compare(a.order, b.order) })
				s.objects[inner.start] = object{inner.members, i}
			}
		}
	}
}

func (s *sorter) closingQuote(i int) int {
	for i++; s.text[i] != '"'; i++ {
		if s.text[i] == '\\' {
			i++
		}
	}
	return i
}

// utf16Order returns bytes that compare as a quoted name does in UTF-16, where U+E000 to U+FFFF
// follow all other characters.
func utf16Order(quoted []byte) []byte {
	name, _ := jsontext.AppendUnquote(nil, quoted) // the text is valid
	for i, c := range name {
		if c == 0xEE || c == 0xEF {
			name[i] += 0x10
		}
	}
	return name
}

func (s *sorter) write(out []byte, from, to int) []byte {
	for i := from; i < to; i++ {
		if s.text[i] != '{' {
			continue
		}
		if o, sorted := s.objects[i]; sorted {
			out = append(out, s.text[from:i+1]...)
			for _, m := range o.members {
				out = append(s.write(out, m.start, m.end), ',')
			}
			out, from, i = out[:len(out)-1], o.end, o.end
		}
	}
	return append(out, s.text[from:to]...)
}
