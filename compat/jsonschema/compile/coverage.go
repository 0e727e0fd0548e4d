package compile

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// maxVisits bounds how many sub-schemas one unevaluated keyword looks at, each
// under every set of conditions that leads to it.
const maxVisits = 3_000

// coverage is what one keyword evaluates, when its conditions hold.
type coverage struct {
	when      []logic.Ref
	holds     logic.Ref // all of when
	names     []string
	patterns  []*logic.Pattern
	everyName bool
	items     int         // the first items, up to Endless
	contained []logic.Ref // items that satisfy one of these, too
}

func (c *coverage) join(d *coverage) {
	c.names = append(c.names, d.names...)
	c.patterns = append(c.patterns, d.patterns...)
	c.everyName = c.everyName || d.everyName
	c.items = max(c.items, d.items)
	c.contained = append(c.contained, d.contained...)
}

func (c *coverage) clone() coverage {
	d := coverage{}
	d.join(c)
	return d
}

func (c *coverage) empty(ofNames bool) bool {
	if ofNames {
		return len(c.names)+len(c.patterns) == 0 && !c.everyName
	}
	return c.items == 0 && len(c.contained) == 0
}

// doubtful reports whether a pattern is among those that no automaton matches.
func (c *coverage) doubtful() bool {
	return slices.ContainsFunc(c.patterns, func(p *logic.Pattern) bool { return p.Compiled == nil })
}

// An evaluation collects what a sub-schema and those applied in place evaluate.
type evaluation struct {
	*compiler
	visited map[siteKey][][]logic.Ref // the conditions of each visit
	found   []coverage                // one a visit
	missing []string                  // addresses that lead nowhere
}

// split returns what is always evaluated, of names or of items, and what is under conditions.
func (e *evaluation) split(names bool) (fixed coverage, branches []coverage) {
	for _, c := range e.found {
		if len(c.when) == 0 {
			fixed.join(&c)
		} else if !c.empty(names) {
			c.holds = e.graph.And(c.when...)
			branches = append(branches, c)
		}
	}
	return fixed, branches
}

// visit adds what the schema at p evaluates under the conditions. The keyword
// under compilation itself is passed over: own is set for its schema. A schema
// that was visited under fewer conditions, or the same, adds nothing.
func (e *evaluation) visit(p place, outer *scope, when []logic.Ref, own bool) {
	p = p.entered()
	s := e.within(outer, p.res)
	key := s.key(p)
	covered := func(earlier []logic.Ref) bool {
		return !slices.ContainsFunc(earlier, func(c logic.Ref) bool { return !slices.Contains(when, c) })
	}
	if p.node.Kind != jsondoc.Object || len(e.found) >= maxVisits || slices.ContainsFunc(e.visited[key], covered) {
		return
	}
	e.visited[key] = append(e.visited[key], when)
	r := &reader{compiler: e.compiler, at: p, scope: s}
	own = own && len(when) == 0
	direct := r.covers(own)
	direct.when = when
	e.found = append(e.found, direct)
	for _, keyword := range []string{"$ref", "$recursiveRef", "$dynamicRef"} {
		if at, ok := r.typed(keyword, jsondoc.String); ok {
			if target, err := r.target(keyword, at.node.Text); err == nil {
				e.visit(target, s, when, false)
			} else {
				e.missing = append(e.missing, resolveURI(at.res.uri, at.node.Text))
			}
		}
	}
	e.branches(r, when)
}

func (e *evaluation) branches(r *reader, when []logic.Ref) {
	under := func(refs ...logic.Ref) []logic.Ref { return append(slices.Clone(when), refs...) }
	for _, keyword := range []string{"allOf", "anyOf", "oneOf"} {
		at, ok := r.typed(keyword, jsondoc.Array)
		if !ok {
			continue
		}
		for _, branch := range at.node.Items {
			p := at.to(branch)
			if keyword == "allOf" {
				e.visit(p, r.scope, when, false)
			} else {
				e.visit(p, r.scope, under(r.sub(p)), false)
			}
		}
	}
	if at, ok := r.typed("dependentSchemas", jsondoc.Object); ok {
		for _, m := range at.node.Members {
			object := r.graph.Lit(r.table.Type(logic.Object))
			e.visit(at.to(m.Value), r.scope, under(object, r.requires(m.Name)), false)
		}
	}
	at, ok := r.keyword("if")
	if !ok {
		return
	}
	condition := r.sub(at)
	e.visit(at, r.scope, under(condition), false)
	if p, ok := r.keyword("then"); ok {
		e.visit(p, r.scope, under(condition), false)
	}
	if p, ok := r.keyword("else"); ok {
		e.visit(p, r.scope, under(condition.Not()), false)
	}
}

// covers returns what the schema's own keywords evaluate.
func (r *reader) covers(own bool) coverage {
	c := coverage{}
	if at, ok := r.typed("properties", jsondoc.Object); ok {
		for _, m := range at.node.Members {
			c.names = append(c.names, m.Name)
		}
	}
	if at, ok := r.typed("patternProperties", jsondoc.Object); ok {
		for _, m := range at.node.Members {
			c.patterns = append(c.patterns, r.table.Pattern(m.Name))
		}
	}
	_, additional := r.keyword("additionalProperties")
	_, unevaluated := r.keyword("unevaluatedProperties")
	c.everyName = additional || unevaluated && !own
	if _, ok := r.keyword("unevaluatedItems"); ok && !own {
		c.items = logic.Endless
	}
	r.coversItems(&c)
	return c
}

func (r *reader) coversItems(c *coverage) {
	tuple, rest := "items", "additionalItems"
	if r.at.res.draft >= Draft2020 {
		tuple, rest = "prefixItems", "items"
		if at, ok := r.keyword("contains"); ok {
			c.contained = append(c.contained, r.sub(at))
		}
	}
	at, ok := r.keyword(tuple)
	if ok && at.node.Kind == jsondoc.Array {
		c.items = max(c.items, len(at.node.Items))
	} else if ok {
		c.items = logic.Endless
	}
	if _, more := r.keyword(rest); more && (ok || rest == "items") {
		c.items = logic.Endless
	}
}
