package compile

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// maxConditions bounds the branches with patterns, tuples or contains that one
// unevaluated keyword may depend on: each doubles the number of clauses.
const maxConditions = 10

// maxClauses bounds the clauses that all unevaluated keywords of a schema come to.
const maxClauses = 1 << 16

// unevaluated compiles unevaluatedProperties and unevaluatedItems to plain
// statements. What the keywords beside it evaluate is known from the text, up
// to the branches of anyOf, oneOf, if and dependentSchemas.
func (r *reader) unevaluated() {
	if r.at.res.draft < Draft2019 {
		return
	}
	properties, hasProperties := r.keyword("unevaluatedProperties")
	items, hasItems := r.keyword("unevaluatedItems")
	if !hasProperties && !hasItems {
		return
	}
	e := &evaluation{compiler: r.compiler, visited: map[siteKey][][]logic.Ref{}}
	e.visit(r.at, r.scope, nil, true)
	if hasProperties {
		sub := r.sub(properties)
		switch fixed, branches := e.split(true); {
		case fixed.everyName:
		case len(branches)+len(e.missing) == 0 && len(e.found) < maxVisits:
			r.apply("unevaluatedProperties", "", properties, Step{Region: r.table.Region(true, fixed.names, fixed.patterns)})
		default:
			clauses, ok := r.leftMembers(fixed, branches, sub, r.standIn(properties))
			r.leftover("unevaluatedProperties", properties, e, clauses, ok)
		}
		r.mentionRest(properties)
	}
	if hasItems {
		sub := r.sub(items)
		if fixed, branches := e.split(false); fixed.items != logic.Endless {
			clauses, ok := r.bySets(fixed, branches, logic.True, func(c coverage) logic.Ref {
				return r.graph.Node(logic.Node{Kind: logic.Each, N: c.items, M: logic.Endless}, r.graph.Or(append(c.contained, sub)...))
			}, func(c coverage) bool { return c.items == logic.Endless })
			r.leftover("unevaluatedItems", items, e, clauses, ok)
		}
	}
}

// unless returns the clause that a branch holds, or else the rest. Where a tag prunes
// the branches, the lenient policy takes the stand-in for the clause.
func (r *reader) unless(holds []logic.Ref, rest logic.Ref, standIn logic.Lit) logic.Ref {
	clause := r.graph.Or(append(holds, rest)...)
	if len(holds) == 0 || !r.mentions() {
		return clause
	}
	return r.graph.Aside(clause, standIn)
}

// standIn returns a statement that names no member, and that an object can fail if it
// can fail the schema for its unevaluated members.
func (r *reader) standIn(schema place) logic.Lit {
	if n := schema.node; n.Bool || n.Kind == jsondoc.Object && len(n.Members) == 0 {
		return logic.True
	}
	return r.table.Make(logic.Node{Kind: logic.MinProps, N: 1, Region: r.table.Everything()}, nil)
}

// leftover says the clauses, if they are all.
func (r *reader) leftover(keyword string, at place, e *evaluation, clauses []logic.Ref, all bool) {
	if !all || len(e.found) >= maxVisits {
		name := keyword + " at " + at.res.uri + "#" + at.pointer() + " of " + r.digest()
		r.say(keyword, at, r.opaque(name, "too many adjacent branches evaluate properties or items"))
		return
	}
	r.say(keyword, at, r.orMissing(keyword, r.graph.And(clauses...), e.missing))
}

// leftMembers returns a clause for each name that branches list: one that
// evaluates it holds, or the member satisfies sub. Only other names take sets of
// branches, unless some pattern cannot be asked about a name.
func (r *reader) leftMembers(fixed coverage, branches []coverage, sub logic.Ref, standIn logic.Lit) ([]logic.Ref, bool) {
	var named []logic.Ref
	if !fixed.doubtful() && !slices.ContainsFunc(branches, func(c coverage) bool { return c.doubtful() }) {
		listing := map[string][]logic.Ref{}
		for _, c := range branches {
			for _, name := range c.names {
				listing[name] = append(listing[name], c.holds)
			}
		}
		always := r.table.Region(false, fixed.names, fixed.patterns)
		branches = slices.DeleteFunc(branches, func(c coverage) bool { return len(c.patterns) == 0 && !c.everyName })
		if r.clauses += len(listing) * (1 + len(branches)); r.clauses > maxClauses {
			return nil, false
		}
		for _, name := range slices.Sorted(maps.Keys(listing)) {
			if always.Has(name) == logic.No {
				either := append(listing[name], matching(branches, name)...)
				named = append(named, r.unless(either, r.graph.Every(r.table.Name(name), sub), standIn))
				fixed.names = append(fixed.names, name)
			}
		}
	}
	others, ok := r.bySets(fixed, branches, standIn, func(c coverage) logic.Ref {
		return r.graph.Every(r.table.Region(true, c.names, c.patterns), sub)
	}, func(c coverage) bool { return c.everyName })
	return append(named, others...), ok
}

// matching returns the conditions of the branches that evaluate a name without listing it.
func matching(branches []coverage, name string) (conditions []logic.Ref) {
	for _, c := range branches {
		if c.everyName || slices.ContainsFunc(c.patterns, func(p *logic.Pattern) bool { return p.Matches(name) == logic.Yes }) {
			conditions = append(conditions, c.holds)
		}
	}
	return conditions
}

// bySets returns a clause for every set of branches: one outside the set holds,
// or the rest that the set leaves over is as it must be. More branches leave a
// smaller rest, hence it needs no statement that a branch fails, and no set with
// one that evaluates all. It reports false if the sets are too many.
func (r *reader) bySets(fixed coverage, branches []coverage, standIn logic.Lit, rest func(coverage) logic.Ref, all func(coverage) bool) (clauses []logic.Ref, ok bool) {
	var total []logic.Ref
	for _, c := range branches {
		if all(c) {
			total = append(total, c.holds)
		}
	}
	if branches = slices.DeleteFunc(branches, all); len(branches) > maxConditions {
		return nil, false
	}
	if r.clauses += (1 + len(total)) << len(branches); r.clauses > maxClauses {
		return nil, false
	}
	for set := range 1 << len(branches) {
		covered, clause := fixed.clone(), slices.Clone(total)
		for i := range branches {
			if set>>i&1 != 0 {
				covered.join(&branches[i])
			} else {
				clause = append(clause, branches[i].holds)
			}
		}
		clauses = append(clauses, r.unless(clause, rest(covered), standIn))
	}
	return clauses, true
}

// orMissing weakens what an unevaluated keyword says by the references beside it
// that lead nowhere: they may evaluate what is left over.
func (r *reader) orMissing(keyword string, says logic.Ref, missing []string) logic.Ref {
	if len(missing) == 0 {
		return says
	}
	name := keyword + " of " + r.digestOf(r.at) + " beside " + strings.Join(missing, ", ")
	return r.graph.Or(says, r.opaque(name, "the properties and items that a missing schema evaluates are unknown"))
}
