package project

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// This file reads the classes and their members from the text of Java and Kotlin. It serves where
// class files cannot: they have no lines for fields, and the base branch has none.

// A Declaration is a class as its source has it.
type Declaration struct {
	Header            // its name is in the JVM's form, without the package: Outer$Inner
	Start    int      // the line of its first annotation or modifier
	Extends  []string // the words of its superclass; in Kotlin, of all its supertypes
	Members  []Member
	IsKotlin bool
	after    int // the line of the code before the declaration
}

// A Header is what classes and members have in common.
type Header struct {
	Name        string
	Line        int
	Modifiers   []string            // as in Java: a record's component and a Kotlin property are public
	Annotations map[string][]string // the words and string literals of each, by its simple name
}

// Has reports whether there is a modifier or an annotation with one of some names.
func (h Header) Has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		_, isAnnotated := h.Annotations[name]
		return isAnnotated || slices.Contains(h.Modifiers, name)
	})
}

// A Member is a field, a record's component, a Kotlin property, or a method without parameters.
type Member struct {
	Header
	Type     []string // its words
	IsMethod bool
}

// Equal reports whether another declaration, which may be nil, differs at most in its lines.
func (d *Declaration) Equal(other *Declaration) bool {
	sameMember := func(a, b Member) bool { return a.equal(b.Header) && slices.Equal(a.Type, b.Type) }
	return other != nil && d.equal(other.Header) && slices.Equal(d.Extends, other.Extends) && slices.EqualFunc(d.Members, other.Members, sameMember)
}

func (h Header) equal(other Header) bool {
	return h.Name == other.Name && slices.Equal(h.Modifiers, other.Modifiers) && maps.EqualFunc(h.Annotations, other.Annotations, slices.Equal)
}

// Declarations returns the classes of the source, or none if it cannot be read.
func (s *Source) Declarations(files fs.FS) []*Declaration {
	return Declarations(s.File, Text(files, s.File))
}

// Declarations returns the classes in the text of a file, nested ones included.
func Declarations(file, text string) []*Declaration {
	p := &parser{isKotlin: path.Ext(file) == ".kt"}
	p.readScope(&Declaration{}, termsOf(text), false)
	return p.found
}

type parser struct {
	isKotlin bool
	found    []*Declaration
}

// A scope reads the terms of a file, of a class's body, or of a class's parameters.
type scope struct {
	*parser
	owner        *Declaration
	terms        []term
	isParameters bool
	at           int    // the index of the current term
	first        int    // the index of the first term of the current declaration
	header       Header // the annotations and modifiers since then
	words        []term // the other words since then
	angles       int    // the open angle brackets
}

func (p *parser) readScope(owner *Declaration, terms []term, isParameters bool) {
	s := &scope{parser: p, owner: owner, terms: append(slices.Clip(terms), term{text: ";"}), isParameters: isParameters}
	for ; s.at < len(s.terms); s.at++ {
		s.step()
	}
}

// peek returns the term at a distance from the current one, or the zero term.
func (s *scope) peek(distance int) term {
	if i := s.at + distance; 0 <= i && i < len(s.terms) {
		return s.terms[i]
	}
	return term{}
}

func (t term) is(list string) bool { return slices.Contains(strings.Fields(list), t.text) }

// finish ends a declaration at the current term.
func (s *scope) finish() { s.first, s.header, s.words, s.angles = s.at+1, Header{}, nil, 0 }

// skipTo advances to the next of some terms, or to the end.
func (s *scope) skipTo(list string) {
	for s.at < len(s.terms)-1 && !s.peek(0).is(list) {
		s.at++
	}
}

func (s *scope) step() {
	switch t := s.peek(0); {
	case t.text == "@" && s.peek(1).text != "interface":
		s.readAnnotation()
	case s.startsClass():
		s.readClass()
	case t.is("public protected private static transient"):
		s.header.Modifiers = append(s.header.Modifiers, t.text)
	case s.isKotlin:
		s.stepKotlin(t)
	default:
		s.stepJava(t)
	}
}

// readAnnotation reads @a.b.Name(…), also with Kotlin's target, as in @get:Name.
func (s *scope) readAnnotation() {
	for s.at++; s.peek(1).is(". :"); {
		s.at += 2
	}
	name := s.peek(0).text
	if s.header.Annotations == nil {
		s.header.Annotations = map[string][]string{}
	}
	s.header.Annotations[name] = nil
	if s.peek(1).text == "(" {
		s.at++
		s.header.Annotations[name] = wordsOf(s.peek(0).inner)
	}
}

func (s *scope) startsClass() bool {
	if !s.peek(1).isWord() || s.peek(-1).is(". :") { // as in Order.class
		return false
	}
	if s.isKotlin {
		return s.peek(0).is("class interface object")
	}
	return s.peek(0).is("class interface enum") || s.peek(0).text == "record" && s.peek(2).is("( <")
}

func (s *scope) readClass() {
	s.at++
	d := &Declaration{Header: s.header, IsKotlin: s.isKotlin, Start: s.terms[s.first].line}
	d.Name, d.Line = strings.TrimPrefix(s.owner.Name+"$"+s.peek(0).text, "$"), s.peek(0).line
	if s.first > 0 {
		d.after = s.terms[s.first-1].line
	}
	s.found = append(s.found, d)
	isSupertype := false
	for !s.endsClassHeader() {
		s.at++
		switch t := s.peek(0); {
		case t.text == "<":
			s.angles++
		case t.text == ">":
			s.angles--
		case s.angles > 0:
		case t.is("extends : implements permits"):
			isSupertype = t.is("extends :")
		case isSupertype && t.isWord():
			d.Extends = append(d.Extends, t.text)
		case t.text == "(" && !isSupertype:
			s.readScope(d, t.inner, true)
		}
	}
	if s.peek(1).text == "{" {
		s.at++
		s.readScope(d, s.peek(0).inner, false)
	}
	s.finish()
}

// endsClassHeader reports whether the current term is the last before a class's body. A Kotlin class needs no body.
func (s *scope) endsClassHeader() bool {
	current, next := s.peek(0), s.peek(1)
	if next.text == "" || next.is("{ ;") {
		return true
	}
	if !s.isKotlin || next.line == current.line || current.is(": , <") || next.is(": , > (") {
		return false
	}
	const reach = 8 // of the annotations and modifiers before a constructor on a line of its own
	ahead := s.terms[s.at+1 : min(s.at+reach, len(s.terms))]
	i := slices.IndexFunc(ahead, func(t term) bool { return t.is("constructor class fun val var {") })
	return i < 0 || ahead[i].text != "constructor" || current.text == "("
}

func (s *scope) stepJava(t term) {
	switch {
	case t.isWord():
		s.words = append(s.words, t)
	case t.text == "<":
		s.angles++
	case t.text == ">":
		s.angles--
	case t.text == "(":
		if len(t.inner) == 0 {
			s.addJava(true)
		}
		s.skipTo("{ ;")
		s.finish()
	case t.text == "," && s.angles == 0 && !s.isParameters && len(s.words) > 0: // int a, b;
		s.addJava(false)
		s.words = s.words[:len(s.words)-1]
	case t.is("= ; ,") && s.angles == 0:
		s.addJava(false)
		if t.text == "=" {
			s.skipTo(";")
		}
		s.finish()
	case t.text == "{":
		s.finish()
	}
}

// addJava adds the member whose type and name are the words that were read.
func (s *scope) addJava(isMethod bool) {
	if last := len(s.words) - 1; last > 0 {
		s.add(s.words[last], s.words[:last], isMethod, s.isParameters)
	}
}

func (s *scope) stepKotlin(t term) {
	isMethod := t.text == "fun" && s.peek(2).text == "(" && len(s.peek(2).inner) == 0
	isProperty := t.is("val var") && s.peek(2).text != "." // not an extension
	if (isMethod || isProperty) && s.peek(1).isWord() {
		var typ []term
		for i := 2; s.peek(i).line == t.line && !s.peek(i).is("= val var @ {"); i++ {
			typ = append(typ, s.peek(i))
		}
		s.add(s.peek(1), typ, isMethod, !s.header.Has("private", "protected"))
	}
	isModifier := t.is("data sealed open abstract value inner internal enum annotation override lateinit final const")
	if !isModifier {
		s.finish()
	}
}

func (s *scope) add(name term, typ []term, isMethod, isPublic bool) {
	m := Member{Header: s.header, Type: wordsOf(typ), IsMethod: isMethod}
	m.Name, m.Line = strings.Trim(name.text, "`"), name.line
	if m.Name == "" {
		return
	}
	if isPublic {
		m.Modifiers = append(slices.Clip(m.Modifiers), "public")
	}
	s.owner.Members = append(s.owner.Members, m)
}

// Text returns the text of a source, or "" if it cannot be read.
func Text(files fs.FS, file string) string {
	text, _ := readFile(files, file) // Project.Read reports a current file, and a new file has no former text
	return string(text)
}
