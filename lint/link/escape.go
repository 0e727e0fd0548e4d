package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// Escapes reports whether the program puts the function with the given key into a slot, and no known call
// loads the function from there. A slot is a field, a package variable, a parameter or a result.
// Such a function may have callers that the call graph lacks:
//
//	server.OnClose = flush // and no known code calls server.OnClose
func (p *Program) Escapes(key string) bool {
	holders := p.graph.slots.holdersOf(key)
	if len(holders) == 0 {
		return false
	}
	called := map[string]bool{} // the slots from which the function flows to a known call
	for s := range p.graph.sites {
		for _, slot := range s.slotsOfTarget(key) {
			for _, source := range p.graph.slots.sources(slot).slots {
				called[source] = true
			}
		}
	}
	return slices.ContainsFunc(holders, func(slot string) bool { return !called[slot] })
}

// holdersOf returns the slots in which the program stores the function with a key.
func (g *slotGraph) holdersOf(key string) []string {
	storesFunc := func(flow effects.Flow) bool {
		onlyConverts := flow.Typed // the destination is a named function type, and not a slot
		return flow.Func == key && !onlyConverts
	}
	var holders []string
	for slot, flows := range g.flowsInto {
		if slices.ContainsFunc(flows, storesFunc) {
			holders = append(holders, slot)
		}
	}
	return holders
}

// slotsOfTarget returns the slots from which the site may load its target with a key.
func (s *Site) slotsOfTarget(key string) []string {
	var slots []string
	for _, t := range s.Targets {
		if t.Key != key {
			continue
		}
		if t.isCallback() { // the callee loads the function from one of its parameters
			slots = append(slots, s.parameterSlots()...)
		} else {
			slots = append(slots, s.In.slotsOf(s.Called)...)
		}
	}
	return slots
}

// slotsOf returns the slots from which a value of the function is loaded.
// The result of a call may also wrap the call's arguments.
func (f *Func) slotsOf(v effects.Value) []string {
	if isStored(v) {
		return []string{v.Text}
	}
	if call := f.definingCall(v); call != nil {
		return append(call.parameterSlots(), valueflow.Result(call.calleeKey()))
	}
	var slots []string
	for _, part := range v.Parts {
		slots = append(slots, f.slotsOf(part)...)
	}
	return slots
}

// parameterSlots returns the slots of the callee's parameters.
func (s *Site) parameterSlots() []string {
	var slots []string
	for i := range s.Args {
		slots = append(slots, valueflow.Param(s.calleeKey(), i))
	}
	return slots
}
