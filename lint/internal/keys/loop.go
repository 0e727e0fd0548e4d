package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds a key that the different payments of a loop share:
//
//	for _, item := range order.Items {
//		charge(item.Amount, order.ID)
//	}

// sharedInLoop reports whether a loop on the way to the request gives a call other
// arguments in each iteration, while no part of the key changes.
func (q *query) sharedInLoop() bool {
	return slices.ContainsFunc(q.callsToRequest, q.repeatsWithSameKey)
}

// repeatsWithSameKey reports whether an operand of a call varies in a loop that starts after the key's last change.
func (q *query) repeatsWithSameKey(call trace.Ref) bool {
	loops := call.Frame.Graph.Loops(call.Node)
	if len(loops) == 0 {
		return false
	}
	keyChange, ok := q.lastKeyChange(call.Frame)
	if !ok {
		return false
	}
	retried := call.Site() != nil && call.Site().Notes[note.RetryLoop] != ""
	return call.DependsOn(func(r trace.Ref) bool {
		// Nodes are numbered in source order. A loop that starts after the key's last change and before r
		// computes r anew in each iteration, while the key stays the same.
		repeatsWithoutKey := func(loop int) bool { return keyChange < loop && loop < r.Node }
		if !slices.ContainsFunc(loops, repeatsWithoutKey) {
			return false
		}
		if r.Def().Op == lineage.Element { // item in `for _, item := range items`
			return true
		}
		// The iterations of a retry loop are one payment, even if they read new values.
		return !retried && (r.Def().Op == lineage.Unknown || isVolatile(r))
	})
}

// lastKeyChange returns the last node of a frame that can give the key another value, or 0.
// The result ok is false if a part of the key is volatile (see isVolatile) in a function between the frame
// and the request. The key may then change with each call.
func (q *query) lastKeyChange(f *trace.Frame) (node int, ok bool) {
	for part := range q.values.Visited() {
		volatile := isVolatile(part.Ref)
		nearerToRequest := callersClimbed(part.Frame) < callersClimbed(f) // the trace starts at the request
		switch {
		case part.Frame == f && (volatile || part.Def().Op == lineage.Element): // the part changes in the frame itself
			node = max(node, part.Node)
		case volatile && nearerToRequest:
			return 0, false
		case volatile: // the part changes at the frame's call that leads to it; Within gives 0 if there is none
			node = max(node, part.Within(f))
		}
	}
	return node, true
}

// isVolatile reports whether a node may have another value each time, although its inputs are the same.
func isVolatile(r trace.Ref) bool {
	op := r.Def().Op
	if op != lineage.Result && op != lineage.After {
		return false
	}
	call := r.Maker()
	s := call.Site()
	callsOwnFunction := s != nil && len(s.Targets) > 0 && !s.Targets[0].Library
	if callsOwnFunction { // any effect may yield a new value, except one that only sets a key on a request
		return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind != catalog.SetKey })
	}
	if op == lineage.After { // a call such as rows.Scan(&x) may leave another value each time
		return true
	}
	return !followsFromOperands(call) || returnsState(call) || generates(call)
}
