package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// maxValues bounds the values that one query visits.
const maxValues = 50_000

// A query holds the state of one question about a key or a row, and the rules that its two analyses share.
type query struct {
	*Tracer
	values   *trace.Evaluation[origins] // of [valueAnalysis]
	searches *trace.Evaluation[origins] // of [keySearch]

	isKey             func(name string) bool // the receiver takes this field or header for its key
	contextCarriesKey bool
	topLevelOnly      bool // the receiver ignores a key in a nested field
	ignoresStores     bool // the values are no key, so the long search for calls that store them is left out

	callsToRequest []trace.Ref
	side           *query // see sideQuery
}

func (t *Tracer) newQuery() *query {
	q := &query{Tracer: t}
	q.values = trace.Evaluate(t.Walk, valueAnalysis{q})
	q.searches = trace.Evaluate(t.Walk, keySearch{q})
	return q
}

// sideQuery returns the query for values that are no parts of the key, such as the arguments of an earlier write.
// These values must not count as visited by q.
func (q *query) sideQuery() *query {
	if q.side == nil {
		q.side = q.newQuery()
		q.side.side = q.side
	}
	return q.side
}

// value returns the origins of a whole node.
func (q *query) value(r trace.Ref) origins { return q.values.Of(whole(r)) }

// keyIn returns the origins of the key that stands anywhere in a node.
func (q *query) keyIn(r trace.Ref) origins { return q.searches.Of(whole(r)) }

func whole(r trace.Ref) trace.Value { return trace.Value{Ref: r} }

// samePartOf returns the part of an input that a value selects. An element is made of the whole input.
func samePartOf(v trace.Value, input trace.Ref) trace.Value {
	if !v.InField() {
		return whole(input)
	}
	return trace.Value{Ref: input, Path: v.Path}
}

// beyondLimit reports whether a value is too costly to follow.
func (q *query) beyondLimit(v trace.Value) bool {
	return q.values.Len()+q.searches.Len() > maxValues || v.TooDeep()
}

func tooManySources() origins { return only(Unknown, "a value with too many sources") }

// Join combines the origins of two sources of a value. A loop may make one key of all elements of
// a collection, but a constant in a field of an element is a key of its own.
func (q *query) Join(v trace.Value, a, b origins) origins {
	switch op := v.Def().Op; {
	case op != lineage.Mix && op != lineage.Update:
		return a.union(b)
	case v.InField():
		constants := a.union(b).ofKind(Constant)
		return a.mix(b).union(constants)
	}
	return a.mix(b)
}

// crossCall updates the origins of a source that a call passes or returns to a value.
// A fresh key may have been stored before that call.
func (q *query) crossCall(v trace.Value, from trace.Source, found origins) origins {
	switch op := from.Def().Op; {
	case from.PassedBy.Frame != nil:
		return q.atCall(from.PassedBy, found).update(func(o *Origin) { o.Passed = true })
	case op == lineage.Return:
		call := v.Frame.Position(v.Maker().Def().At)
		return q.atCall(returnOf(from.Frame), found).update(func(o *Origin) {
			o.Calls = append(slices.Clip(o.Calls), call)
		})
	case op == lineage.Exit:
		return q.atCall(returnOf(from.Frame), found)
	}
	return found
}

// mixInputs mixes all inputs of a computed value into the origins found so far.
func mixInputs(found origins, e *trace.Evaluation[origins], v trace.Value) origins {
	for i := range v.Def().In {
		found = found.mix(e.Of(samePartOf(v, v.In(i))))
	}
	return found
}

// isChoice reports whether a node is one of its inputs.
func isChoice(n *lineage.Node) bool {
	return n.Op == lineage.Either || n.Op == lineage.Default || n.Op == lineage.Return || n.Op == lineage.Exit
}

// refineChoice returns the origins of a choice, given the origins of its inputs.
func refineChoice(n *lineage.Node, found origins) origins {
	if len(n.In) == 0 {
		return absent()
	}
	if n.Op == lineage.Default && !found.allBelow(Empty) { // if key == "" { key = … }
		found = found.atLeast(Empty)
	}
	return found.markFallbacks()
}
