package jsonschema

import (
	"slices"

	"github.com/evctl/evctl/internal/schema/tags"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A pruner evaluates schemas for the objects of one case of a tag.
type pruner struct {
	*space
	tag    *tag
	key    string // of the case
	states map[*place]tags.State
	pruned map[*place]*place
}

func (p *pruner) state(e expr) tags.State {
	switch e.op {
	case leaf:
		return min(p.ofTag(e.keyword), p.ofOthers(e.keyword, e.place))
	case opaque:
		return tags.Open
	case negate:
		return p.state(e.parts[0]).Not()
	case sub:
		return p.schemaState(e.place)
	}
	states := make([]tags.State, len(e.parts))
	for i, part := range e.parts {
		if states[i] = p.state(part); e.op == all && states[i] == tags.Refuted {
			return tags.Refuted
		}
	}
	switch {
	case e.exclusive:
		return tags.OneOf(states)
	case e.op == some:
		return tags.AnyOf(states)
	}
	return tags.AllOf(states)
}

func (p *pruner) schemaState(of *place) tags.State {
	if of.node.Kind == jsondoc.Bool && of.node.Bool {
		return tags.Always
	}
	if of.node.Kind == jsondoc.Bool {
		return tags.Never
	}
	if _, ok := p.states[of]; !ok {
		p.states[of] = tags.Open // it may refer to itself
		p.states[of] = p.state(expr{op: all, parts: of.conjuncts})
	}
	return p.states[of]
}

// ofTag is the state of what a keyword says of the tag.
func (p *pruner) ofTag(m jsondoc.Member) tags.State {
	switch m.Name {
	case "required":
		if slices.ContainsFunc(m.Value.Items, p.isTag) {
			return tags.Of(p.key != absent)
		}
	case "properties":
		if schema := p.bundle.places[m.Value.Get(p.tag.name)]; schema != nil && !p.bundle.vacuous(schema) {
			return p.member(schema)
		}
	}
	return tags.Always
}

func (p *pruner) isTag(name *jsondoc.Node) bool { return name.Text == p.tag.name }

// member judges the tag by its schema.
func (p *pruner) member(schema *place) tags.State {
	if v := p.tag.values[p.key]; v != nil {
		if s := p.stateFor(subOf(schema), p.key, v); s != tags.Open {
			return tags.Of(s.Holds())
		}
		return tags.Open
	}
	if p.key == absent {
		return tags.Implied
	}
	listed := p.listOf(schema)
	if listed == nil || slices.ContainsFunc(listed.keys, func(key string) bool { return p.tag.values[key] == nil }) {
		return tags.Open
	}
	return tags.Of(listed.excluded)
}

// ofOthers is the state of the rest of a keyword.
func (p *pruner) ofOthers(m jsondoc.Member, of *place) tags.State {
	switch {
	case p.namesOthers(m):
		return tags.Open
	case m.Name == "properties" || m.Name == "required":
		return tags.Always
	case !p.bundle.admits(jsondoc.Object, m, of, false):
		return tags.Never
	case p.bundle.admits(jsondoc.Object, m, of, true) || p.bundle.knowsAll(m, of):
		return tags.Open
	}
	return tags.Always
}

// namesOthers reports whether a keyword lists a name or a pattern beside the tags.
func (p *pruner) namesOthers(m jsondoc.Member) bool {
	switch m.Name {
	case "required":
		return slices.ContainsFunc(m.Value.Items, func(name *jsondoc.Node) bool { return !p.isTag(name) })
	case "patternProperties":
		return len(m.Value.Members) > 0
	case "properties":
		return slices.ContainsFunc(m.Value.Members, func(m jsondoc.Member) bool { return m.Name != p.tag.name })
	case "dependentRequired", "dependentSchemas", "dependencies":
		return slices.ContainsFunc(m.Value.Members, func(m jsondoc.Member) bool {
			return !p.uses(m.Name) || slices.ContainsFunc(m.Value.Items, func(name *jsondoc.Node) bool { return !p.uses(name.Text) })
		})
	}
	return false
}

// uses reports whether the name is that of this tag or of an earlier one.
func (p *pruner) uses(name string) bool {
	return p != nil && (p.tag.name == name || p.tag.at.by.uses(name))
}

// prune replaces the parts that the case decides by constants.
func (p *pruner) prune(e expr) expr {
	switch s := p.state(e); {
	case s.Holds():
		return expr{op: all}
	case s.Fails():
		return expr{op: some}
	case e.op == leaf:
		return p.withoutTag(e)
	case e.op == sub:
		return subOf(p.pruneSchema(e.place))
	}
	parts := e.parts
	e.parts = nil
	for _, part := range parts {
		if part = p.prune(part); part.op != e.op || len(part.parts) > 0 || e.op == negate {
			e.parts = append(e.parts, part)
		}
	}
	return e
}

func (p *pruner) pruneSchema(of *place) *place {
	if p.pruned[of] == nil {
		pruned := *of
		p.pruned[of], pruned.conjuncts = &pruned, nil
		for _, e := range of.conjuncts {
			pruned.conjuncts = append(pruned.conjuncts, p.prune(e))
		}
	}
	return p.pruned[of]
}

// withoutTag takes out of a keyword what it says of the tag, if that holds, and
// marks one that depends on the branches.
func (p *pruner) withoutTag(e expr) expr {
	switch v := e.keyword.Value; e.keyword.Name {
	case "unevaluatedProperties":
		e.pruned = true
	case "properties", "required":
		if p.ofTag(e.keyword).Holds() {
			e.keyword.Value = &jsondoc.Node{
				Kind:    v.Kind,
				Items:   slices.DeleteFunc(slices.Clone(v.Items), p.isTag),
				Members: slices.DeleteFunc(slices.Clone(v.Members), func(m jsondoc.Member) bool { return m.Name == p.tag.name }),
			}
		}
	}
	return e
}
