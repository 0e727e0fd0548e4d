package provenance

import (
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file follows a value beyond its origins, to the values that those are computed from.

// maxIngredients bounds the values that one question looks at.
const maxIngredients = 2_000

// origins returns the origins of a value. If a trace ends at a field of a parameter without a known caller,
// it goes on with every value that the program assigns to that field.
func origins(w trace.Walk, v trace.Value) (out []trace.Value) {
	stored := w // a copy, so w keeps its reach
	stored.Reach = trace.AllStores
	for _, origin := range w.Origins(v) {
		isPartOfParam := origin.Def().Op == lineage.Param && len(origin.Path) > 0
		if isPartOfParam && !origin.Open {
			out = append(out, stored.Origins(origin)...)
		} else {
			out = append(out, origin)
		}
	}
	return out
}

// ingredients returns the values that an origin is computed from: the inputs of an operation, or the operands of a call.
func ingredients(v trace.Value) (out []trace.Value) {
	var from trace.Ref // the node whose inputs are the ingredients
	switch v.Def().Op {
	case lineage.Result:
		from = v.Maker()
	case lineage.Mix, lineage.Update, lineage.Part:
		from = v.Ref
	default:
		return nil
	}
	for i := range from.Def().In {
		if in := from.In(i); in.Def().Holds != lineage.Context {
			out = append(out, trace.Value{Ref: in})
		}
	}
	return out
}

// madeOf reports whether a value is computed from a value that passes a test, and whether all of it could be followed.
func madeOf(w trace.Walk, r trace.Ref, test func(trace.Value) bool) (found, followed bool) {
	w.Stop = test
	followed = true
	seen := map[trace.Ref]bool{}
	for work := []trace.Value{{Ref: r}}; len(work) > 0; work = work[1:] {
		v := work[0]
		if seen[v.Ref] {
			continue
		}
		seen[v.Ref] = true
		if len(seen) > maxIngredients {
			return false, false
		}
		for _, origin := range origins(w, v) {
			if test(origin) {
				return true, true
			}
			// A handler in a table has unknown callers, but its parameter is only the request.
			isRequest := origin.Def().Op == lineage.Param && origin.Def().Holds != lineage.Scalar
			if origin.Lost && !isRequest {
				followed = false
			}
			work = append(work, ingredients(origin)...)
		}
	}
	return false, followed
}
