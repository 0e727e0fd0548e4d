package protobuf

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
)

// A Sketch lists the declarations of a text, without the options that no comparison of two
// fields reads. It is many times cheaper than a parse, and reliable only for a text that compiles.
type Sketch struct {
	Package   string
	Imports   []string
	Options   string   // of the file
	Dialect   string   // the syntax or edition, and the file's features
	Messages  []string // the full names of those at the top level, in order
	Types     []*SketchedType
	Extends   bool // the text declares extensions, which are not listed
	Irregular bool // the sketch is incomplete: groups, declared map entries, features of a type
}

// A SketchedType is a message, an enum or a service.
type SketchedType struct {
	Kind, Name string // the keyword, and the full name
	Rest       string // reservations, extension ranges and options
	Members    []Member
	File       *Sketch
}

// A Member is a field, an enum value or a method.
type Member struct {
	Name    string
	Number  string // decimal; of a method, its name
	Label   string // of a map, "map" and the key's type
	Type    string // as written; of a map, the value's
	Oneof   string
	Options string // of a method, also its signature
}

// ReadSketch returns the sketch of a text.
func ReadSketch(text []byte) *Sketch {
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	s := sketcher{text: text, source: string(text), file: &Sketch{Imports: scanImports(text)}}
	s.block(&SketchedType{}, "", 0)
	for _, t := range s.file.Types {
		isTopLevel := strings.Count(t.Name, ".") == 1
		t.Name = strings.TrimPrefix(s.file.Package+t.Name, ".")
		if isTopLevel && t.Kind == "message" {
			s.file.Messages = append(s.file.Messages, t.Name)
		}
	}
	return s.file
}

// TopMessages returns the full names of a text's top-level messages, and passes over their bodies.
func TopMessages(text []byte) []string {
	outer := make([]byte, 0, len(text)/8)
	for at, depth := 0, 0; at < len(text); at++ {
		start := at
		switch text[at] {
		case '/', '"', '\'':
			at = min(at+skipped(text[at:]), len(text)) - 1
		case '}':
			depth--
		}
		if depth <= 0 {
			outer = append(outer, text[start:at+1]...)
		}
		if text[start] == '{' {
			depth++
		}
	}
	return Read(bytes.TrimPrefix(outer, []byte("\ufeff"))).Messages
}

type sketcher struct {
	text   []byte
	source string // text, so that a token needs no copy
	at     int
	words  []string
	file   *Sketch
}

// next returns a string, a dotted name, a number or one other byte; "" at the end.
func (s *sketcher) next() string {
	s.at += gap(s.text[s.at:])
	start := s.at
	for s.at < len(s.text) && isLetter(s.text[s.at]) {
		s.at++
	}
	if s.at == start && s.at < len(s.text) {
		s.at++
		if isString(s.source[start:]) {
			s.at = min(start+quoted(s.text[start:]), len(s.text))
		}
	}
	return s.source[start:s.at]
}

// statement returns the tokens before the next semicolon or brace, and that end. The braces of
// an option's value end nothing. The next call overwrites the tokens.
func (s *sketcher) statement() (words []string, end string) {
	s.words = s.words[:0]
	for depth := 0; ; {
		token := s.next()
		switch {
		case token == "[", token == "{" && (depth > 0 || len(s.words) > 0 && s.words[0] == "option"):
			depth++
		case depth > 0 && (token == "]" || token == "}"):
			depth--
		case token == "", depth == 0 && (token == ";" || token == "{" || token == "}"):
			return s.words, token
		}
		s.words = append(s.words, token)
	}
}

// block reads the statements of a type, or at depth 0 of the file.
func (s *sketcher) block(t *SketchedType, oneof string, depth int) {
	for depth <= MaxDepth {
		words, end := s.statement()
		switch {
		case end == "" || end == "}":
			return
		case len(words) == 0:
		case t.Kind == "service" && words[0] == "rpc" && len(words) > 1:
			method, body := Member{Name: words[1], Number: words[1], Options: strings.Join(words, " ")}, &SketchedType{}
			if end == "{" {
				s.block(body, "", depth+1)
			}
			method.Options += body.Rest
			t.Members = append(t.Members, method)
		case end == "{":
			s.nested(t, words, depth+1)
		case words[0] == "option" && len(words) > 1 && (words[1] == "(" || words[1] == "deprecated"):
		case depth == 0:
			s.file.addHeader(words)
		case words[0] == "option" || words[0] == "extensions" && t.Kind == "message" || !slices.Contains(words, "="):
			t.Rest += strings.Join(words, " ") + ";"
			s.file.Irregular = s.file.Irregular || slices.ContainsFunc(words, isFeature) || slices.Contains(words, "map_entry")
		default:
			m, ok := readMember(words)
			m.Oneof = oneof
			t.Members = append(t.Members, m)
			s.file.Irregular = s.file.Irregular || !ok
		}
	}
	s.file.Irregular = true
}

// nested reads a block inside a type, after the words that open the block.
func (s *sketcher) nested(outer *SketchedType, words []string, depth int) {
	t, oneof := &SketchedType{Kind: words[0], File: s.file}, ""
	switch {
	case len(words) != 2:
		s.file.Irregular = true
	case t.Kind == "extend":
		s.file.Extends = true
	case t.Kind == "oneof":
		t, oneof = outer, words[1]
	default:
		t.Name = outer.Name + "." + words[1]
		s.file.Types = append(s.file.Types, t)
	}
	s.block(t, oneof, depth)
}

func (f *Sketch) addHeader(words []string) {
	switch {
	case words[0] == "import":
	case words[0] == "package":
		f.Package = strings.Join(words[1:], "")
	case words[0] == "option" && !slices.ContainsFunc(words, isFeature):
		f.Options += strings.Join(words, " ") + ";"
	default:
		f.Dialect += strings.Join(words, " ") + ";"
	}
}

// readMember reads a field or an enum value.
func readMember(words []string) (m Member, ok bool) {
	if at := slices.Index(words, "["); at >= 0 {
		if slices.ContainsFunc(words[at:], isComparedOption) {
			m.Options = strings.Join(words[at:], " ")
		}
		words = words[:at]
	}
	equals := slices.Index(words, "=")
	if equals < 1 {
		return m, false
	}
	typ := words[:equals-1]
	switch {
	case len(typ) > 5 && typ[1] == "<":
		m.Label, typ = "map "+typ[2], typ[4:len(typ)-1]
	case len(typ) > 1 && (typ[0] == "optional" || typ[0] == "repeated" || typ[0] == "required"):
		m.Label, typ = typ[0], typ[1:]
	}
	number, err := strconv.ParseInt(strings.Join(words[equals+1:], ""), 0, 64)
	m.Name, m.Number, m.Type = words[equals-1], strconv.FormatInt(number, 10), strings.Join(typ, "")
	hidesLabel := strings.HasPrefix(m.Type, "optional.") || strings.HasPrefix(m.Type, "repeated.") || strings.HasPrefix(m.Type, "required.")
	return m, err == nil && !hidesLabel
}

func isFeature(word string) bool { return word == "features" || strings.HasPrefix(word, "features.") }

func isComparedOption(word string) bool {
	return word == "json_name" || word == "default" || word == "packed" || word == "ctype" || word == "jstype" || isFeature(word)
}
