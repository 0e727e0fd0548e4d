package jsonschema

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// unevaluated returns what unevaluatedProperties or unevaluatedItems says of the
// step: another keyword evaluates the value there, or it satisfies the schema
// (2020-12, section 11).
func (w *walker) unevaluated(keyword expr, negated bool) []*location {
	m, p := keyword.keyword, keyword.place
	e := evaluator{w, p, keyword.pruned, map[*place]bool{}, map[*place][]*location{}}
	if e.always(p) {
		return []*location{nil}
	}
	own, others := w.applied(m.Value, negated), e.conditions(p)
	switch {
	case keyword.pruned && len(others) > 0: // the branches that are left speak for themselves
		return []*location{nil}
	case !negated:
		return []*location{w.combine(some, append(own, others...))}
	case len(others) > 0:
		return append(own, nil)
	}
	return own
}

// evaluates reports whether a schema evaluates the value that a step leads to,
// whatever it is, and without the unevaluated keywords of the one that is asking.
func (b *bundle) evaluates(p, asking *place, s step, known map[*place]bool) bool {
	if does, ok := known[p]; ok || p == nil {
		return does
	}
	known[p] = false // it may refer to itself
	known[p] = slices.ContainsFunc(p.conjuncts, func(e expr) bool {
		switch m := e.keyword; {
		case e.op == sub:
			return b.evaluates(e.place, asking, s, known)
		case e.op != leaf, m.Name == "contains", p == asking && strings.HasPrefix(m.Name, "unevaluated"):
			return false
		case s.index < 0:
			return len(b.appliedTo(m, p, s.name)) > 0
		}
		return appliedAt(e.keyword, p, s.index) != nil
	})
	return known[p]
}

// An evaluator looks through what is applied in place, for the keyword of one schema.
type evaluator struct {
	*walker
	asking  *place
	pruned  bool
	certain map[*place]bool
	found   map[*place][]*location
}

func (e evaluator) always(p *place) bool { return e.bundle.evaluates(p, e.asking, e.step, e.certain) }

// conditions returns what must hold of the value for the schema to evaluate it:
// one location, or none if it never does.
func (e evaluator) conditions(p *place) []*location {
	if known, ok := e.found[p]; ok || p == nil {
		return known
	}
	e.found[p] = nil // it may refer to itself
	var either []*location
	for _, m := range p.node.Members {
		either = append(either, e.through(m, p)...)
	}
	if len(either) > 0 {
		e.found[p] = []*location{e.combine(some, either)}
	}
	return e.found[p]
}

// through lists the conditions of the schemas in a keyword.
func (e evaluator) through(m jsondoc.Member, p *place) (either []*location) {
	switch places := e.bundle.places; m.Name {
	case "contains":
		if e.step.index >= 0 && p.doc.dialect >= Draft2020 {
			return e.applied(m.Value, false)
		}
	case "$ref", "$dynamicRef", "$recursiveRef", "allOf":
		for _, part := range e.bundle.conjunct(p, m) {
			if either = append(either, e.conditions(part.place)...); part.op == opaque {
				either = append(either, e.opaque)
			}
		}
	case "anyOf", "oneOf":
		for _, branch := range e.bundle.branches(p, m) {
			either = append(either, e.provided(branch, branch.place)...)
		}
	case "if":
		holds := subOf(places[m.Value])
		return slices.Concat(e.provided(holds, holds.place), e.provided(holds, places[p.node.Get("then")]), e.provided(not(holds), places[p.node.Get("else")]))
	case "dependentSchemas":
		for _, dependent := range m.Value.Members {
			if e.step.index < 0 {
				either = append(either, e.provided(expr{op: all}, places[dependent.Value])...)
			}
		}
	}
	return either
}

// provided is conditions for a schema that counts only where something holds.
func (e evaluator) provided(holds expr, p *place) []*location {
	inner := []*location{nil}
	if !e.always(p) {
		inner = e.conditions(p)
	}
	if inner == nil || !e.pruned && !e.admitsExpr(holds, false) {
		return nil
	}
	return []*location{e.combine(all, []*location{e.expr(holds, false), inner[0]})}
}
