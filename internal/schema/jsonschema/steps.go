package jsonschema

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// keyword returns what a keyword, or its negation, says of the step. The
// negation of a keyword with several entries is that one of them fails.
func (w *walker) keyword(e expr, negated bool) *location {
	var parts []*location
	if w.step.index < 0 {
		parts = w.member(e, negated)
	} else {
		parts = w.item(e, negated)
	}
	if negated {
		return w.combine(some, parts)
	}
	return w.combine(all, parts)
}

func (w *walker) member(e expr, negated bool) []*location {
	m, p := e.keyword, e.place
	switch m.Name {
	case "properties", "patternProperties":
		return w.entries(m, negated)
	case "additionalProperties":
		if !w.bundle.names(p.node, w.step.name) {
			return w.applied(m.Value, negated)
		}
	case "unevaluatedProperties":
		return w.unevaluated(e, negated)
	case "const", "enum":
		return w.constants(m, p)
	}
	return []*location{nil}
}

func (w *walker) entries(m jsondoc.Member, negated bool) []*location {
	if m.Name == "properties" && !negated {
		return w.applied(m.Value.Get(w.step.name), false)
	}
	parts := []*location{}
	for _, entry := range m.Value.Members {
		matches := entry.Name == w.step.name
		if m.Name == "patternProperties" {
			matches = w.bundle.matches(entry.Name, w.step.name)
		}
		if matches {
			parts = append(parts, w.applied(entry.Value, negated)...)
		} else if negated && !w.bundle.vacuous(w.bundle.places[entry.Value]) {
			parts = append(parts, nil)
		}
	}
	return parts
}

func (w *walker) applied(n *jsondoc.Node, negated bool) []*location {
	p := w.bundle.places[n]
	if p == nil {
		return []*location{nil}
	}
	return []*location{w.schema(p, negated)}
}

// constants has a second part that says nothing: where they are negated, the
// value may differ elsewhere.
func (w *walker) constants(m jsondoc.Member, p *place) []*location {
	var parts []*location
	for _, v := range valuesOf(m) {
		if v.Kind == w.step.kind() {
			parts = append(parts, w.constantChild(v, p))
		}
	}
	return []*location{w.combine(some, parts), nil}
}

func (w *walker) item(e expr, negated bool) []*location {
	m, p := e.keyword, e.place
	switch m.Name {
	case "const", "enum":
		return w.constants(m, p)
	case "unevaluatedItems":
		return w.unevaluated(e, negated)
	}
	schema := appliedAt(m, p, w.step.index)
	if schema == nil {
		return []*location{nil}
	}
	parts := w.applied(schema, negated)
	mayFail := func(other *jsondoc.Node) bool { return other != schema && !w.bundle.vacuous(w.bundle.places[other]) }
	if m.Name == "contains" || negated && slices.ContainsFunc(m.Value.Items, mayFail) { // it may be about another item
		return []*location{w.combine(some, append(parts, nil))}
	}
	return parts
}
