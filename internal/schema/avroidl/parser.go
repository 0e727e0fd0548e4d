package avroidl

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A parser reads declarations by recursive descent.
type parser struct {
	lexer
	depth          int
	imports, types []*value
}

func (p *parser) accept(text string) bool {
	if p.token.text != text {
		return false
	}
	p.advance()
	return true
}

func (p *parser) expect(text string) {
	if !p.accept(text) {
		p.want(`"` + text + `"`)
	}
}

func (p *parser) want(what string) { p.fail(p.token.at, "want %s, found %s", what, p.token) }

// until reports whether a block goes on, and consumes the token that closes it.
func (p *parser) until(closing string) bool {
	if p.token.kind == endToken {
		p.expect(closing)
		return false
	}
	return !p.accept(closing)
}

// list reads items that commas separate, and the closing token.
func (p *parser) list(closing string, item func()) {
	if p.accept(closing) {
		return
	}
	for item(); p.accept(","); {
		item()
	}
	if !p.accept(closing) {
		p.want(`"," or "` + closing + `"`)
	}
}

// name reads an identifier. Keywords are names too.
func (p *parser) name(what string) *value {
	if p.token.kind != wordToken {
		p.want(what)
	}
	t := p.advance()
	return stringAt(t.at, strings.ReplaceAll(t.text, "`", ""))
}

// A header is the doc comment and the annotations before a declaration.
type header struct {
	doc         string
	annotations []member
}

func (p *parser) header() header {
	h := header{doc: p.token.doc}
	for p.accept("@") {
		name := p.name("the name of an annotation")
		p.expect("(")
		h.annotations = append(h.annotations, member{name.text, p.jsonValue()})
		p.expect(")")
	}
	h.annotations = lastOfEachName(h.annotations)
	return h
}

// annotate adds a header to an object, and orders the members by line.
func (p *parser) annotate(object *value, h header) *value {
	own := object.members
	var added []member
	for _, a := range h.annotations {
		i := slices.IndexFunc(own, func(m member) bool { return m.name == a.name })
		if i < 0 && a.name != "doc" {
			added = append(added, a)
		} else if i < 0 || own[i].value.text != a.value.text {
			p.fail(a.value.at, "the declaration itself sets %q: remove the annotation", a.name)
		}
	}
	object.members = slices.Concat(own, added)
	slices.SortStableFunc(object.members, func(a, b member) int { return cmp.Compare(a.value.at.line, b.value.at.line) })
	if h.doc != "" {
		object.add("doc", stringAt(position{}, h.doc))
	}
	return object
}

func (p *parser) file() *value {
	protocol := objectAt(position{1, 1})
	if h := p.header(); p.accept("protocol") {
		protocol.add("protocol", p.name("the name of the protocol"))
		h.annotations = slices.DeleteFunc(h.annotations, func(a member) bool {
			return slices.Contains([]string{"type", "types", "imports", "schema"}, a.name) // these would be read as structure
		})
		p.annotate(protocol, h)
		p.protocolBody()
	} else {
		protocol.add("protocol", stringAt(position{}, ""))
		p.schemaFile(protocol, h)
	}
	if p.token.kind != endToken {
		p.want("the end of the file")
	}
	protocol.add("types", &value{kind: jsondoc.Array, items: p.types})
	if len(p.imports) > 0 {
		protocol.add("imports", &value{kind: jsondoc.Array, items: p.imports})
	}
	return protocol
}

// schemaFile reads the schema syntax. The first header is already read.
func (p *parser) schemaFile(protocol *value, first header) {
	if len(first.annotations) > 0 {
		p.namedType(first)
	} else if p.accept("namespace") {
		protocol.add("namespace", p.name("a namespace"))
		p.expect(";")
	}
	if len(p.types) == 0 && p.accept("schema") {
		protocol.add("schema", p.fullType())
		p.expect(";")
	}
	for p.token.kind != endToken {
		if !p.importStatement() {
			p.namedType(p.header())
		}
	}
}

func (p *parser) protocolBody() {
	for p.expect("{"); p.until("}"); {
		if p.importStatement() {
			continue
		}
		if h := p.header(); isTypeKeyword(p.token.text) {
			p.namedType(h)
		} else {
			p.message()
		}
	}
}

func (p *parser) importStatement() bool {
	if !p.accept("import") {
		return false
	}
	if !p.accept("idl") && !p.accept("protocol") && !p.accept("schema") {
		p.want("idl, protocol or schema")
	}
	p.imports = append(p.imports, p.stringLiteral())
	p.expect(";")
	return true
}

func isTypeKeyword(word string) bool {
	return word == "record" || word == "error" || word == "enum" || word == "fixed"
}

func (p *parser) namedType(h header) {
	if !isTypeKeyword(p.token.text) {
		p.want("protocol, import, record, error, enum or fixed")
	}
	keyword := p.advance()
	t := objectAt(keyword.at, member{"type", stringAt(keyword.at, keyword.text)}, member{"name", p.name("the name of the " + keyword.text)})
	switch keyword.text {
	case "fixed":
		p.expect("(")
		t.add("size", p.number())
		p.expect(")")
		p.expect(";")
	case "enum":
		p.enumBody(t)
	default:
		fields := &value{at: p.token.at, kind: jsondoc.Array}
		for p.expect("{"); p.until("}"); {
			fields.items = append(fields.items, p.fields(true)...)
			p.expect(";")
		}
		t.add("fields", fields)
	}
	// The type starts at its keyword, so its annotations cannot keep their lines.
	p.types = append(p.types, p.annotate(t, h))
}

func (p *parser) enumBody(t *value) {
	symbols := &value{at: p.token.at, kind: jsondoc.Array}
	p.expect("{")
	p.list("}", func() {
		p.header()
		symbols.items = append(symbols.items, p.name("a symbol"))
	})
	t.add("symbols", symbols)
	if p.accept("=") {
		t.add("default", p.name("a symbol"))
		p.expect(";")
	}
}

// fields reads a type and the names that it is declared for: one, or several.
func (p *parser) fields(several bool) []*value {
	h := p.header()
	at := p.token.at
	typ, optional := p.plainType(header{annotations: h.annotations})
	var fields []*value
	for {
		own := p.header()
		own.doc = cmp.Or(own.doc, h.doc)
		for _, a := range own.annotations {
			if a.name == "order" {
				a.value.text = strings.ToLower(a.value.text)
			}
		}
		field := objectAt(at, member{"type", typ}, member{"name", p.name("the name of a field")})
		nullLast := false
		if p.accept("=") {
			byDefault := p.jsonValue()
			field.add("default", byDefault)
			nullLast = byDefault.kind != jsondoc.Null
		}
		if optional {
			field.members[0].value = nullable(typ, nullLast)
		}
		fields = append(fields, p.annotate(field, own))
		if !several || !p.accept(",") {
			return fields
		}
		at = p.token.at
	}
}

// message checks the syntax of a message, which describes no event.
func (p *parser) message() {
	p.plainType(header{})
	p.name("the name of a message")
	p.expect("(")
	p.list(")", func() { p.fields(false) })
	if p.accept("throws") {
		p.list(";", func() { p.name("the name of an error") })
		return
	}
	p.accept("oneway")
	p.expect(";")
}
