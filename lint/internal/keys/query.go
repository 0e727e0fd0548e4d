package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// maxValues bounds the values that one query visits.
const maxValues = 50_000

// A query holds the state of one question about a key or a row. It runs two backward analyses
// of the def-use graph, which both yield [origins]:
//
//   - [valueAnalysis] finds where a value comes from, such as id in Header.Set("Idempotency-Key", id).
//   - [keySearch] finds the key somewhere inside a larger value, such as a request.
//
// This file holds the transfer functions that both analyses share.
type query struct {
	*Tracer
	values   *trace.Evaluation[origins] // the results of [valueAnalysis]
	searches *trace.Evaluation[origins] // the results of [keySearch]

	// Where the remote API looks for its key.
	isKey             func(name string) bool // a field or header of this name is the key
	contextCarriesKey bool                   // the key may be in the context
	topLevelOnly      bool                   // a key in a nested field does not count

	ignoresStores bool // skip the costly search for calls that store a fresh value
	ofEvent       bool // also follow NewEventID and Ptr; for a payment, these would add errors on an upgrade

	callsToRequest []trace.Ref // the calls that lead to the request, or pass the key to it
	side           *query      // see sideQuery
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
		q.side.side = q.side // nested side questions share one query, and so one cache and one limit
	}
	return q.side
}

// value returns the origins of a whole node.
func (q *query) value(r trace.Ref) origins { return q.values.Of(whole(r)) }

// keyIn returns the origins of the key that stands anywhere in a node.
func (q *query) keyIn(r trace.Ref) origins { return q.searches.Of(whole(r)) }

func whole(r trace.Ref) trace.Value { return trace.Value{Ref: r} }

// samePartOf carries the field path of v over to one of its inputs: x.Key of `x := y` is y.Key.
// If v selects no field, the whole input counts.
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

// Join combines the origins of two sources of a value. If the value is one of its sources, all
// origins remain (union). If the value is computed from both, the greater [Kind] wins (mix):
//
//	if c { key = "a" } else { key = id } // union: Constant or Stable
//	key = "a" + id                       // mix: Stable
func (q *query) Join(v trace.Value, a, b origins) origins {
	op := v.Def().Op
	isComputedFromBoth := op == lineage.Mix || op == lineage.Update
	switch {
	case !isComputedFromBoth:
		return a.union(b)
	case v.InField(): // the field of one element may be a key of its own, so a constant survives the mix
		constants := a.union(b).ofKind(Constant)
		return a.mix(b).union(constants)
	}
	return a.mix(b)
}

// crossCall updates the origins of a source that reaches a value across a function boundary.
// At each boundary, atCall checks whether an earlier call has stored a fresh key.
func (q *query) crossCall(v trace.Value, from trace.Source, found origins) origins {
	switch op := from.Def().Op; {
	case isArgument(from):
		return q.atCall(from.PassedBy, found).update(func(o *Origin) { o.Passed = true })
	case op == lineage.Return: // a result, from a callee
		call := v.Maker().Def()
		position := v.Frame.Position(call.At)
		return q.atCall(returnOf(from.Frame), found).update(func(o *Origin) {
			o.Calls = append(slices.Clip(o.Calls), position)
		})
	case op == lineage.Exit: // a parameter, as a callee has left it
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

// isChoice reports whether the value of a node is that of one of its inputs: where branches join (Either, Default),
// or where the paths of a function end (Return, Exit).
func isChoice(n *lineage.Node) bool {
	return n.Op == lineage.Either || n.Op == lineage.Default || n.Op == lineage.Return || n.Op == lineage.Exit
}

// refineChoice returns the origins of a choice, given the origins of its inputs.
func refineChoice(n *lineage.Node, found origins) origins {
	if len(n.In) == 0 {
		return absent()
	}
	// After `if key == "" { key = … }`, the paths without a key are gone.
	hasKeyOnSomePath := !found.unset()
	if n.Op == lineage.Default && hasKeyOnSomePath {
		found = found.atLeast(Empty)
	}
	return found.markFallbacks()
}

// updateOperands returns the inputs of the Update node for x after x.f = y: the earlier x, and the Part that pairs f with y.
func updateOperands(update trace.Ref) (earlier, part trace.Ref) { return update.In(0), update.In(1) }

// valueOfPart returns y for the Part node of x.f = y, T{f: y} or m[k] = y.
func valueOfPart(part trace.Ref) trace.Ref { return part.In(0) }

// callersClimbed returns how often the trace has gone up from a function to a caller to reach a frame.
func callersClimbed(f *trace.Frame) int { return f.Above }

// isArgument reports whether a source is the argument that one of a function's callers passes for a parameter.
func isArgument(from trace.Source) bool { return from.PassedBy.Frame != nil }
