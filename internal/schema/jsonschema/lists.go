package jsonschema

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/tags"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A valueList is the few scalars that a schema allows, or that its negation does.
type valueList struct {
	keys     []string // ascending; see equalityKey
	values   map[string]*jsondoc.Node
	excluded bool // the schema allows all other values
}

// listOf returns nil if the schema is no list.
func (s *space) listOf(p *place) *valueList {
	found, ok := s.lists[p]
	if !ok {
		if found = s.allowed(subOf(p)); found == nil {
			if found = s.allowed(not(subOf(p))); found != nil {
				found.excluded = true
			}
		}
		s.lists[p] = found
	}
	return found
}

func (s *space) allowed(by expr) *valueList {
	for _, of := range []string{"integer", "number", "string", "array", "object"} {
		if !(&probe{space: s, of: of}).state(by).Fails() {
			return nil
		}
	}
	values := map[string]*jsondoc.Node{"null": {Kind: jsondoc.Null}, "false": {Kind: jsondoc.Bool}, "true": {Kind: jsondoc.Bool, Bool: true}}
	leaves(by, false, map[signed]bool{}, func(e expr, _ bool) {
		if e.keyword.Name == "const" || e.keyword.Name == "enum" {
			maps.Copy(values, s.keyed(e.keyword))
		}
	})
	maps.DeleteFunc(values, func(key string, v *jsondoc.Node) bool { return s.stateFor(by, key, v).Fails() })
	return &valueList{keys: slices.Sorted(maps.Keys(values)), values: values}
}

// leaves visits the keywords that an expression applies in place, with their signs.
func leaves(e expr, negated bool, seen map[signed]bool, visit func(e expr, negated bool)) {
	parts := e.parts
	switch key := (signed{e.place, negated}); {
	case e.op == leaf:
		visit(e, negated)
	case e.op == sub && !seen[key]:
		seen[key], parts = true, e.place.conjuncts
	}
	for _, part := range parts {
		leaves(part, negated != (e.op == negate), seen, visit)
	}
}

// keyed returns the values of const or enum by their keys.
func (s *space) keyed(m jsondoc.Member) map[string]*jsondoc.Node {
	values, ok := s.values[m.Value]
	if !ok {
		values = map[string]*jsondoc.Node{}
		for _, v := range valuesOf(m) {
			values[equalityKey(v)] = v
		}
		s.values[m.Value] = values
	}
	return values
}

// stateFor judges a scalar by the types and listed values of a schema alone.
func (s *space) stateFor(e expr, key string, v *jsondoc.Node) tags.State {
	p := &probe{space: s, of: v.Kind.String(), key: key}
	if v.Kind == jsondoc.Number && !strings.Contains(key, "/") {
		p.of = "integer"
	}
	return p.state(e)
}

// A probe is a value of a tag.
type probe struct {
	*space
	of   string // its type; a number has a fraction
	key  string // empty: any value of the type that no schema lists as a scalar
	done map[*place]tags.State
}

func (p *probe) state(e expr) tags.State {
	switch e.op {
	case leaf:
		return p.keyword(e.keyword, e.place)
	case opaque:
		return tags.Open
	case negate:
		return p.state(e.parts[0]).Not()
	case sub:
		return p.schema(e.place)
	}
	states := make([]tags.State, len(e.parts))
	for i, part := range e.parts {
		states[i] = p.state(part)
	}
	switch {
	case e.exclusive:
		return tags.ExactlyOne(states)
	case e.op == some:
		return tags.AnyOf(states)
	}
	return tags.AllOf(states)
}

func (p *probe) schema(of *place) tags.State {
	if of.node.Kind == jsondoc.Bool {
		return tags.Of(of.node.Bool)
	}
	if _, ok := p.done[of]; !ok {
		if p.done == nil {
			p.done = map[*place]tags.State{}
		}
		p.done[of] = tags.Open // it may refer to itself
		p.done[of] = p.state(expr{op: all, parts: of.conjuncts})
	}
	return p.done[of]
}

func (p *probe) keyword(m jsondoc.Member, of *place) tags.State {
	switch m.Name {
	case "type":
		return tags.Of(admitsType(m.Value, p.of) || p.of == "integer" && admitsType(m.Value, "number"))
	case "const", "enum":
		if p.of == "array" && admitsValue(m, jsondoc.Array) || p.of == "object" && admitsValue(m, jsondoc.Object) {
			return tags.Open
		}
		return tags.Of(p.keyed(m)[p.key] != nil)
	}
	if (settling{p.bundle, map[signed]bool{}}).constrains(m, of) {
		return tags.Open
	}
	return tags.Implied
}
