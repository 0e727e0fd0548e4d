package protobuf

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// Written is what a text declares, read without compiling it.
type Written struct {
	Messages []string // full names of the top-level messages
	// Rules holds the options of protovalidate and protoc-gen-validate, by the full name of a
	// message, field or oneof. The ways to write one set of options give one text.
	Rules map[string]string
}

// MayHaveRules reports whether Read can find rules in a text.
func MayHaveRules(text []byte) bool { return bytes.Contains(text, []byte("validate.")) }

// Read scans a text. It needs no imports, so it also sees options that a compilation drops.
// Of a text that does not parse it returns what could be read.
func Read(text []byte) Written {
	s := scanner{rest: text[:min(len(text), MaxBytes)], rules: map[string][]string{}, wanted: isRule}
	s.block("", "", 0)
	w := Written{Rules: map[string]string{}}
	for _, name := range s.messages {
		w.Messages = append(w.Messages, s.qualify(name))
	}
	for name, rules := range s.rules {
		slices.Sort(rules)
		w.Rules[s.qualify(name)] = strings.Join(rules, ", ")
	}
	return w
}

func isRule(path string) bool {
	return strings.HasPrefix(path, "(buf.validate.") || strings.HasPrefix(path, "(validate.")
}

// UnknownOptions spells the options that the compilation dropped, one value on a line.
// The ways to write one set of options give one text.
func (f *File) UnknownOptions() string {
	if len(f.root.dropped) == 0 {
		return ""
	}
	unknown := map[string]bool{}
	for _, name := range f.root.dropped {
		unknown[strings.TrimPrefix(name, ".")] = true
	}
	s := scanner{rest: f.root.source.text, rules: map[string][]string{}, wanted: func(path string) bool {
		first, _, _ := strings.Cut(path, ".")
		parts := strings.FieldsFunc(path, func(r rune) bool { return r == '(' || r == ')' })
		return unknown[first] || slices.ContainsFunc(parts, func(part string) bool { return unknown[part] })
	}}
	s.block("", "", 0)
	var lines []string
	for owner, leaves := range s.rules {
		count := map[string]int{} // the values of a list keep their order
		for _, leaf := range leaves {
			path, scalar, _ := strings.Cut(leaf, " = ")
			path = relativeOption(path, s.qualify(owner))
			count[path]++
			lines = append(lines, fmt.Sprint(owner, " ", count[path], " ", path, " = ", spellScalar(scalar)))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// HasComments reports whether a text has a comment.
func HasComments(text []byte) bool {
	for ; len(text) > 0; text = text[skipped(text):] {
		at := bytes.IndexAny(text, `/"'`)
		if at < 0 {
			break
		}
		if text = text[at:]; gap(text) > 0 {
			return true
		}
	}
	return false
}

// A scanner records names with a leading dot and without the package, which may come last.
type scanner struct {
	rest     []byte
	pkg      string
	messages []string
	rules    map[string][]string // the wanted options, by owner
	wanted   func(path string) bool
}

func (s *scanner) qualify(name string) string { return strings.TrimPrefix(s.pkg+name, ".") }

// next returns a string, a dotted name, a number or one other byte; "" at the end.
func (s *scanner) next() string {
	s.rest = s.rest[gap(s.rest):]
	if len(s.rest) == 0 {
		return ""
	}
	n := 0
	for n < len(s.rest) && (isLetter(s.rest[n]) || strings.IndexByte("0123456789_.+-", s.rest[n]) >= 0) {
		n++
	}
	if s.rest[0] == '"' || s.rest[0] == '\'' {
		n = quoted(s.rest)
	}
	n = min(max(n, 1), len(s.rest))
	token := string(s.rest[:n])
	s.rest = s.rest[n:]
	return token
}

// block reads statements up to a closing brace. Its fields are named after scope, and its
// options belong to owner: the two differ in a oneof.
func (s *scanner) block(scope, owner string, depth int) {
	var words []string
	for token := s.next(); token != "" && token != "}" && depth <= MaxDepth; token = s.next() {
		switch {
		case token == "option" && len(words) == 0:
			s.option(owner)
		case token == "[":
			name := words[max(slices.Index(words, "=")-1, 0):]
			for len(name) > 0 && s.option(scope+"."+name[0]) == "," {
			}
		case token == "{" && len(words) > 1:
			inner := scope + "." + words[max(slices.Index(words, "=")-1, 1)]
			if words[0] == "message" && depth == 0 {
				s.messages = append(s.messages, inner)
			}
			if words[0] == "oneof" {
				s.block(scope, inner, depth+1)
			} else {
				s.block(inner, inner, depth+1)
			}
			words = words[:0]
		case token == ";":
			if depth == 0 && len(words) > 1 && words[0] == "package" {
				s.pkg = strings.Join(words[1:], "")
			}
			words = words[:0]
		default:
			words = append(words, token)
		}
	}
}

// option reads a name and its value, and returns the token after them.
func (s *scanner) option(owner string) (end string) {
	var name strings.Builder
	for token := s.next(); token != "=" && token != ""; token = s.next() {
		name.WriteString(token)
	}
	path := strings.Replace(name.String(), "(.", "(", 1)
	leaves, end := s.value(path, s.next(), 0)
	if s.wanted(path) {
		s.rules[owner] = append(s.rules[owner], leaves...)
	}
	return end
}

// value returns each scalar of a value that starts with token as "path = scalar", and the token after it.
func (s *scanner) value(path, token string, depth int) (leaves []string, end string) {
	closing := map[string]string{"{": "}", "<": ">", "[": "]"}[token]
	if closing == "" || depth > MaxDepth || len(path) > MaxLine {
		if !isString(token) {
			return []string{path + " = " + token}, s.next()
		}
		var joined strings.Builder
		for ; isString(token); token = s.next() {
			joined.WriteString(token[1:max(len(token)-1, 1)])
		}
		return []string{path + ` = "` + joined.String() + `"`}, token
	}
	for token = s.next(); token != closing && token != ""; {
		inner := path
		if token == "," || token == ";" {
			token = s.next()
			continue
		}
		if closing != "]" {
			if token == "[" { // an extension's name
				token, _ = "("+s.next()+")", s.next()
			}
			if inner, token = path+"."+token, s.next(); token == ":" {
				token = s.next()
			}
		}
		var more []string
		more, token = s.value(inner, token, depth+1)
		leaves = append(leaves, more...)
	}
	if len(leaves) == 0 && closing != "]" {
		leaves = []string{path + " = {}"}
	}
	return leaves, s.next()
}

func isString(token string) bool { return token != "" && (token[0] == '"' || token[0] == '\'') }
