package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// A handlerKey is the condition of an effect behind a map of handlers: the key must select the handler.
//
//	handlers["created"] = onCreated
//	handlers[kind](event) // has the effects of onCreated only if kind is "created"
type handlerKey struct {
	key            effects.Value // the key that is looked up (kind above), as a value of the effect's function
	registered     []string      // the constant keys under which the handler is stored
	handlersDiffer bool          // a function such as Register stores the handler, and another handler in the map lacks the effect
}

// bindHandlerKey checks the condition of a target's effect against the key at a site, and reports
// whether the effect can happen there. If the key is a parameter, the callers decide.
// If the key is unknown and the handlers differ, the confidence is low.
func bindHandlerKey(slots *slotGraph, e *Effect, s *Site, t Target) bool {
	h, behindMap := handlerKeyAt(slots, e, s, t)
	if !behindMap {
		return true
	}
	e.handler = nil // the condition ends at this site, unless the callers supply the key

	keysAreConstant := isExactConstant(h.key) && len(h.registered) > 0
	callersSupplyKey := h.key.Kind == effects.Param && !isCaptured(h.key)
	switch {
	case keysAreConstant:
		return slices.Contains(h.registered, h.key.Text)
	case callersSupplyKey:
		e.handler = &h
	case h.handlersDiffer: // the key is unknown, and may select a handler without the effect
		e.Confidence = Low
	}
	return true
}

// handlerKeyAt returns the condition of a target's effect, with the key as a value of the site's function.
// It reports false if the effect is behind no map of handlers.
func handlerKeyAt(slots *slotGraph, e *Effect, s *Site, t Target) (handlerKey, bool) {
	if lookup, ok := findMapLookup(s.Called); ok { // the site itself looks up the handler
		return lookup.condition(slots, e, s, t), true
	}
	if e.handler == nil {
		return handlerKey{}, false
	}
	h := *e.handler // a callee looks up the handler, by a key that this site may pass
	h.key = s.toCaller(h.key, t)
	return h, true
}

// A mapLookup is the expression m[key].
type mapLookup struct {
	slot string // the name of the field or variable that holds the map
	key  effects.Value
}

// findMapLookup returns the lookup from which a called value comes, directly or through variables.
func findMapLookup(v effects.Value) (mapLookup, bool) {
	for v.Kind == effects.Local && len(v.Parts) > 0 {
		if isLookup(v) && len(v.Parts) == 2 {
			handlers, key := v.Parts[0], v.Parts[1]
			return mapLookup{slot: handlers.Text, key: key}, true
		}
		v = v.Parts[0] // of a variable with several sources, only the first is followed
	}
	return mapLookup{}, false
}

// condition returns the condition of an effect of the handler t, which the site s looks up and calls.
func (l mapLookup) condition(slots *slotGraph, e *Effect, s *Site, t Target) handlerKey {
	h := handlerKey{key: l.key}
	storedIndirectly := false // through another slot, such as the parameter of a function Register
	for _, flow := range slots.sources(l.slot).funcs {
		if flow.Func == t.Key {
			keys := flow.Into.Args // for a flow into a map, these are the constant keys
			h.registered = append(h.registered, keys...)
			storedIndirectly = storedIndirectly || flow.Into.Name != l.slot
		}
	}
	lacksEffect := func(other Target) bool { return !other.does(e.Kind) }
	h.handlersDiffer = storedIndirectly && slices.ContainsFunc(s.Targets, lacksEffect)
	return h
}
