package provenance

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A check is an operation that code applies to a value before it uses the value, such as validation or sorting.
type check struct {
	// subjects returns the nodes of the values that a node checks, such as event for validate(event), or nil.
	subjects func(node trace.Ref) []int
	// covers reports whether the check of a value also holds for the field or element that a step selects.
	covers func(trace.Step) bool
}

// checked reports whether an argument of a site has passed a check.
func (x *Index) checked(c check, s *link.Site, arg int) bool {
	call, ok := x.CallAt(s)
	if !ok {
		return false
	}
	q := checkSearch{check: c, Walk: x.walk(trace.Bound), first: map[*trace.Frame]map[string]int{}, answers: map[valueUse]bool{}}
	return q.holds(trace.Value{Ref: call.Argument(arg)}, call)
}

// A checkSearch finds out whether values have passed one check.
// It is passed by value: all copies share the two caches, but each has its own Walk.
type checkSearch struct {
	check
	trace.Walk
	first   map[*trace.Frame]map[string]int // caches firstChecks
	answers map[valueUse]bool               // caches holds
}

// A valueUse is the cache key of holds: a value, the call that uses it, and the last field of its path.
// The key is an approximation: e.Old.ID and e.New.ID share the answer for whichever is asked first.
type valueUse struct {
	value, use trace.Ref
	field      string
}

// holds reports whether a value, or one that it is made of, is checked before a use: in the
// function, in a callee, or in the callers.
//
// One checked origin is enough, so a value that is checked on only one branch counts as checked.
// But an origin that is a parameter counts only if every caller passes a checked value.
func (q checkSearch) holds(v trace.Value, use trace.Ref) bool {
	key := valueUse{v.Ref, use, v.Last().Name}
	if answer, ok := q.answers[key]; ok {
		return answer
	}
	// Each visited value has an entry in answers. Beyond the limit, a further value counts as unchecked.
	if visited := len(q.answers); visited > maxIngredients {
		return false
	}
	q.answers[key] = false // ends recursion
	search := q.stoppingAtChecked(use)
	answer := slices.ContainsFunc(search.Origins(v), func(origin trace.Value) bool { return search.holdsForOrigin(origin, use) })
	q.answers[key] = answer
	return answer
}

// stoppingAtChecked returns a copy of the search whose method Origins also ends at each value that is checked
// before a use. Otherwise the walk would pass such a value on its way to the unchecked source.
func (q checkSearch) stoppingAtChecked(use trace.Ref) checkSearch {
	search := q
	search.Stop = func(source trace.Value) bool { return q.isChecked(source, use) }
	return search
}

// holdsForOrigin reports whether one origin of a value, or a value that the origin is computed from, is checked before a use.
func (q checkSearch) holdsForOrigin(origin trace.Value, use trace.Ref) bool {
	switch {
	case q.isChecked(origin, use):
		return true
	case origin.Open: // a parameter whose caller the walk has not chosen
		return q.holdsInCallers(origin)
	case !q.isCovered(origin):
		return false
	}
	return slices.ContainsFunc(ingredients(origin), func(in trace.Value) bool { return q.holds(in, use) })
}

// holdsInCallers reports whether every caller passes a checked value for a parameter.
// For a function without callers, the result is false, because Callers then returns one unknown call.
// Callers returns nothing only in a recursion, whose calls the walk has all entered already.
func (q checkSearch) holdsInCallers(param trace.Value) bool {
	if callersClimbed := param.Frame.Above; callersClimbed >= trace.MaxCalls {
		return false
	}
	funcKey := param.Def().Text
	for _, c := range q.Callers(param.Frame, funcKey) {
		if callIsUnknown := c.Call.Frame == nil; callIsUnknown {
			return false
		}
		argument := trace.Value{Ref: c.Operand(param.Def()), Path: param.Path}
		if !q.holds(argument, c.Call) {
			return false
		}
	}
	return true
}

// isCovered reports whether a check of the whole node would hold for the part that a value selects.
func (q checkSearch) isCovered(v trace.Value) bool {
	return !slices.ContainsFunc(v.Path, func(s trace.Step) bool { return !q.covers(s) })
}

// isChecked reports whether a value is the result of a check, or is checked in its own frame before a use.
func (q checkSearch) isChecked(v trace.Value, use trace.Ref) bool {
	if v.Frame == nil || !q.isCovered(v) {
		return false
	}
	if q.isResultOfCheck(v.Ref) {
		return true
	}
	checkNode, ok := q.firstChecks(v.Frame)[v.Frame.Identity(v.Node)]
	if !ok {
		return false
	}
	// Nodes are in source order only within a frame. A check in another frame is assumed to precede the use.
	return v.Frame != use.Frame || checkNode < use.Node
}

// isResultOfCheck reports whether a value is produced by the check itself:
//
//	event, err := validate(raw)  // event is validated
//	ids := slices.Sorted(keys)   // ids is sorted
//	first := min(a, b)           // first is chosen by a comparison
//
// The result of a helper that only passes its argument to a validator does not count.
func (q checkSearch) isResultOfCheck(r trace.Ref) bool {
	var operation trace.Ref
	switch {
	case r.Def().Op == lineage.Result && callsNamedFunction(r.Maker()):
		operation = r.Maker()
	case r.Def().Is(lineage.Ordered): // a < b, or min(a, b)
		operation = r
	default:
		return false
	}
	// The first test rules out a helper, and the second a check of the other kind, such as a sort in a search for validation.
	checksDirectly := isValidator(operation.Def()) || len(orderedValues(operation)) > 0
	return checksDirectly && len(q.subjects(operation)) > 0
}

// firstChecks returns the first node of a frame that checks a value, by the identity of the value.
func (q checkSearch) firstChecks(f *trace.Frame) map[string]int {
	if first := q.first[f]; first != nil {
		return first
	}
	first := map[string]int{}
	q.first[f] = first
	for node := range slices.Backward(f.Graph) { // so that an earlier check overwrites a later one
		for _, subject := range q.subjects(trace.Ref{Frame: f, Node: node}) {
			first[f.Identity(subject)] = node
		}
	}
	delete(first, "") // all constants have the empty identity
	return first
}

// callsNamedFunction reports whether a call is that of a function or method, and not of a function value.
func callsNamedFunction(call trace.Ref) bool { return call.Def().Key != "" }
