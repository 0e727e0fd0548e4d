package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file holds tests of the abstract values in summaries, and the ways to
// restate a value for another function.

// maxTraceDepth bounds the calls that are followed to the origin of a value.
const maxTraceDepth = 4

// isExactConstant reports whether a value is one known constant. A merge of two constants has parts.
func isExactConstant(v effects.Value) bool { return v.Kind == effects.Const && len(v.Parts) == 0 }

// isStored reports whether a value is loaded from a field or a package variable. Its text names the slot.
func isStored(v effects.Value) bool { return v.Kind == effects.Field || v.Kind == effects.Global }

// isCaptured reports whether a value belongs to another function than the one that uses it,
// as a variable that a closure captures does. The field Of then holds the key of the owner.
// The owner is a callee if toCaller could not restate the value for the caller.
func isCaptured(v effects.Value) bool { return v.Of != "" }

// isOwnResult reports whether a value is the result of a call in its own function, and not in an enclosing function.
func isOwnResult(v effects.Value) bool { return v.Kind == effects.Result && !isCaptured(v) }

// isBranchMerge reports whether a value is a variable that differs between branches. Its parts are the alternatives.
func isBranchMerge(v effects.Value) bool {
	return v.Kind == effects.Local && naming.IsBranchMerge(v.Text)
}

// isElement reports whether a value is an element of a list.
func isElement(v effects.Value) bool {
	return v.Kind == effects.Local && strings.HasPrefix(v.Text, valueflow.Element)
}

// isLookup reports whether a value is an element of a map. Its parts are the map and the key.
func isLookup(v effects.Value) bool { return v.Kind == effects.Local && v.Text == valueflow.Lookup }

// belongsTo reports whether a value that f uses is its own, and not captured from an enclosing function.
func belongsTo(v effects.Value, f *Func) bool { return !isCaptured(v) || v.Of == f.Key }

// isMarked reports whether the first part of a value is a marker, such as note.Phone.
func isMarked(v effects.Value, marker string) bool {
	return len(v.Parts) > 0 && v.Parts[0].Text == marker
}

// Role returns the argument of the effect's sink that has a role, as a value of the
// outermost function of the call chain.
func (p *Program) Role(e *Effect, role catalog.Role) effects.Value { return e.argument(role) }

// argument takes the value from the sink, and restates it for each caller up the call chain.
func (e *Effect) argument(role catalog.Role) effects.Value {
	if e.isSink() {
		return e.Site.In.handleOrigin(e.Described().Roles[role])
	}
	callee := Target{Func: e.callee(), Arg: e.Arg}
	inCallee := e.Next.argument(role)
	return e.Site.toCaller(inCallee, callee)
}

// toCaller restates a value of a target as a value of the site's function.
// A parameter becomes the site's argument, and the receiver becomes the site's receiver.
//
//	func save(tx *sql.Tx) { tx.Exec(…) }
//	save(outer) // the value tx of save becomes outer
func (s *Site) toCaller(v effects.Value, t Target) effects.Value {
	if v.Of == s.In.Key { // the target is a closure that captures the value from the caller
		v.Of = ""
		return v
	}
	if !belongsTo(v, t.Func) { // a third function owns the value, so this call does not change it
		return v
	}
	if passed, ok := s.passedFor(v); ok && t.isCallee() { // the site's arguments are not those of a callback
		origin := s.In.handleOrigin(passed)
		origin.Tx = origin.Tx || v.Tx
		return origin
	}
	switch v.Kind {
	case effects.Param, effects.Result, effects.Recv:
		v.Of = t.Key // the caller has no name for the value, so the target stays its owner
	}
	return v
}

// passedFor returns the value that the site passes for a parameter or the receiver of its callee.
func (s *Site) passedFor(v effects.Value) (effects.Value, bool) {
	switch {
	case v.Kind == effects.Recv:
		return s.Recv, true
	case v.Kind == effects.Param && v.Index < len(s.Args):
		return s.Args[v.Index], true
	}
	return effects.Value{}, false
}

// inOwner restates a value that a closure captures as a value of the enclosing function that owns it.
// The returned function is nil if the call graph lacks it. Other values are returned with f.
func (g *callGraph) inOwner(v effects.Value, f *Func) (effects.Value, *Func) {
	if isCaptured(v) && f != nil {
		f = g.enclosing(v.Of, f)
	}
	v.Of = ""
	return v, f
}

// everyArgument reports whether f has callers, and the argument at the index satisfies the test in each call.
func (g *callGraph) everyArgument(f *Func, index int, test func(arg effects.Value, caller *Func) bool) bool {
	return every(g.callers[f], func(s *Site) bool { return index < len(s.Args) && test(s.Args[index], s.In) })
}

// every reports whether there are items and all of them pass the test.
func every[T any](items []T, test func(T) bool) bool {
	return len(items) > 0 && !slices.ContainsFunc(items, func(item T) bool { return !test(item) })
}
