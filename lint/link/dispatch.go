package link

import (
	"cmp"

	"github.com/evctl/evctl/lint/effects"
)

// A dispatch is the condition of an effect behind an interface call: the call must run a certain method.
// The callers of a function decide the condition if the interface is a parameter or a field of the receiver:
//
//	func place(p Publisher) { p.Publish(e) } // reaches a broker only for callers that pass a Kafka publisher
type dispatch struct {
	call   *Site // the interface call; nil if the effect has no condition
	method *Func // the implementation that has the effect

	// The interface value is a parameter of the function owner, or a field of its receiver.
	owner string // the key of the function
	param int    // the index of the parameter
	field string // the name of the field; empty for a parameter
}

// isSet reports whether there is a condition. The zero dispatch stands for an unconditional effect.
func (d dispatch) isSet() bool { return d.call != nil }

// isOnField reports whether the interface is a field of the receiver, and not a parameter.
func (d dispatch) isOnField() bool { return d.field != "" }

// restate moves the condition to the value v of the function in. The value is the interface or, if d.field
// is set, the struct that holds the interface. The result is the zero dispatch unless v comes from
// a parameter or the receiver, because only then can the callers decide the condition.
//
//	func run(q Publisher) { place(q) } // the condition on place's parameter becomes a condition on q
func (d dispatch) restate(v effects.Value, in *Func) dispatch {
	readsFieldOfKnownStruct := v.Kind == effects.Field && v.Base != nil // as in place(s.publisher)
	if !d.isOnField() && readsFieldOfKnownStruct {
		d.field = v.Text
		v = *v.Base // the struct, s above, now decides
	}
	decidedBy := effects.Param
	if d.isOnField() {
		decidedBy = effects.Recv
	}
	if v.Kind != decidedBy {
		return dispatch{}
	}
	d.param, d.owner = v.Index, cmp.Or(v.Of, in.Key)
	return d
}

// passedAt returns the argument or receiver of a site that decides the condition of its target.
// It reports false if another function owns the condition, or if the site does not show the value.
func (d dispatch) passedAt(s *Site, t Target) (effects.Value, bool) {
	switch {
	case d.owner != t.Key || t.isCallback():
		return effects.Value{}, false
	case d.isOnField():
		return s.Recv, true
	case d.param < len(s.Args):
		return s.Args[d.param], true
	}
	return effects.Value{}, false
}

// bindDispatch checks the condition of a target's effect against the receiver and arguments of a site,
// and restates the condition for the site's function. It reports whether the effect can happen at the site.
func (n *narrower) bindDispatch(e *Effect, s *Site, t Target) bool {
	passed := n.checkDispatch(e, s, t) // how surely the site passes the implementation
	if passed == absent {
		return false
	}
	// The mark perUse means that the interface may hold an outbox instead of the broker. The publish
	// then keeps its confidence only if this caller certainly passes the broker.
	if e.perUse && passed != certain {
		e.Confidence, e.perUse = Low, false
	}
	// An effect has at most one condition. If it has none left, an interface call at this site gives it one.
	choosesMethod := s.Iface != nil && t.isCallee() && len(s.Targets) > 1
	if !e.dispatch.isSet() && choosesMethod {
		e.dispatch = dispatch{call: s, method: t.Func}.restate(s.Recv, s.In)
	}
	return true
}

// checkDispatch returns how surely a site passes the implementation that an effect needs, and updates the condition.
func (n *narrower) checkDispatch(e *Effect, s *Site, t Target) presence {
	d := e.dispatch
	if !d.isSet() {
		return possible
	}
	ownedByEnclosingFunc := d.owner != t.Key && t.isClosure()
	if ownedByEnclosingFunc {
		return certain // this keeps the effect unchanged, so that the callers of the enclosing function can decide
	}
	value, ok := d.passedAt(s, t)
	if !ok { // no caller can decide the condition, so the effect stays, without the condition
		e.dispatch = dispatch{}
		return possible
	}
	e.dispatch = d.restate(value, s.In)
	reached, known := n.reachedMethods(d.call, value, query{in: s.In, field: d.field})
	if !known {
		return possible
	}
	if reached[d.method] == certain && len(reached) == 1 {
		e.perUse = false // every use of this site runs the method
	}
	return reached[d.method] // absent if the map lacks the method
}
