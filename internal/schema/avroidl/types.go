package avroidl

import "github.com/evctl/evctl/internal/syntax/jsondoc"

// nested counts one level of recursion; the caller defers the result.
func (p *parser) nested() (leave func()) {
	if p.depth++; p.depth > maxDepth {
		p.fail(p.token.at, "nested deeper than the limit of %d", maxDepth)
	}
	return func() { p.depth-- }
}

// fullType reads a type with its annotations.
func (p *parser) fullType() *value {
	t, optional := p.plainType(header{annotations: p.header().annotations})
	if optional {
		return nullable(t, false)
	}
	return t
}

// nullable returns the union that T? stands for. Null is last if the default is
// not null, since a default belongs to the first branch.
func nullable(t *value, nullLast bool) *value {
	null := stringAt(position{}, "null")
	if nullLast {
		return &value{at: t.at, kind: jsondoc.Array, items: []*value{t, null}}
	}
	return &value{at: t.at, kind: jsondoc.Array, items: []*value{null, t}}
}

// plainType reads a type and the question mark after it. Annotations of unions
// and of references have no effect.
func (p *parser) plainType(h header) (t *value, optional bool) {
	defer p.nested()()
	word := p.token.text // with backticks, a keyword is a name
	name := p.name("a type")
	t = objectAt(name.at, member{"type", name})
	switch word {
	case "union":
		t = &value{at: name.at, kind: jsondoc.Array}
		p.expect("{")
		p.list("}", func() { t.items = append(t.items, p.fullType()) })
		return t, false
	case "array":
		t.add("items", p.typeArgument())
	case "map":
		t.add("values", p.typeArgument())
	case "null", "boolean", "int", "long", "float", "double", "bytes", "string":
		if len(h.annotations) == 0 {
			return name, p.accept("?")
		}
	default:
		primitive, logical := logicalType(word)
		if logical == "" {
			return name, p.accept("?")
		}
		name.text = primitive
		t.add("logicalType", stringAt(name.at, logical))
		if logical == "decimal" {
			p.decimalArguments(t)
		}
	}
	return p.annotate(t, h), p.accept("?")
}

func (p *parser) typeArgument() *value {
	p.expect("<")
	defer p.expect(">")
	return p.fullType()
}

func (p *parser) decimalArguments(t *value) {
	p.expect("(")
	t.add("precision", p.number())
	scale := &value{at: p.token.at, kind: jsondoc.Number, text: "0"}
	if p.accept(",") {
		scale = p.number()
	}
	t.add("scale", scale)
	p.expect(")")
}

// logicalType returns what a keyword for a logical type stands for.
func logicalType(keyword string) (primitive, logical string) {
	switch keyword {
	case "decimal":
		return "bytes", "decimal"
	case "date":
		return "int", "date"
	case "time_ms":
		return "int", "time-millis"
	case "timestamp_ms":
		return "long", "timestamp-millis"
	case "local_timestamp_ms":
		return "long", "local-timestamp-millis"
	case "uuid":
		return "string", "uuid"
	}
	return "", ""
}
