package payload

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the payloads that producers put into evctl's envelope:
//
//	envelope.Envelope{EventType: "order.paid", SchemaVersion: 2, Payload: body}
//
// A state is the value of an envelope after its literal, or after an assignment to one of these three fields.
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

// collectEnvelopes records the payload of each envelope in its final state.
func (c *collector) collectEnvelopes() {
	states := c.fieldWrites(gotype.EventType, gotype.Version, gotype.Payload)
	c.overridesVersion = slices.ContainsFunc(states, setsVersionOfForeignEnvelope)
	for _, state := range states {
		c.inEachContext(func(q query) trace.Value { return q.recordEnvelope(state) })
	}
}

// setsVersionOfForeignEnvelope reports whether a state sets the version of an envelope that another function has built.
func setsVersionOfForeignEnvelope(state trace.Ref) bool {
	setsVersion := state.Def().Op == lineage.Update && assignedRole(state) == gotype.Version
	if !setsVersion {
		return false
	}
	for state.Def().Op == lineage.Update {
		state = beforeAssignment(state)
	}
	isBuiltHere := state.Def().Op == lineage.Zero || isStructLiteral(state)
	return !isBuiltHere
}

// assignedRole returns the role of the field f for the Update node of an assignment x.f = v.
func assignedRole(update trace.Ref) string { return assignedPart(update).Def().Role }

// isStructLiteral reports whether a node is a literal such as Envelope{EventType: name}.
func isStructLiteral(node trace.Ref) bool { return node.Def().Is(lineage.Record) }

// assignsEnvelopeField reports whether a node assigns the event type, the version or the payload.
func assignsEnvelopeField(node trace.Ref) bool {
	if node.Def().Op != lineage.Update {
		return false
	}
	role := assignedRole(node)
	return role == gotype.EventType || role == gotype.Version || role == gotype.Payload
}

// isIntermediate reports whether the only uses of a state are further assignments to the envelope.
func (q query) isIntermediate(state trace.Ref) bool {
	w := q.walk
	// The search for uses ends at the next state, and where the envelope becomes a part of a larger value.
	w.Stop = func(v trace.Value) bool { return assignsEnvelopeField(v.Ref) || !isWhole(v) }
	isAssignedAgain := false
	for _, use := range w.Uses(valueOf(state)) {
		readsOtherField := use.Def().Op == lineage.Field && use.Def().Role == ""
		if readsOtherField { // e.ID shows neither the event nor its payload
			continue
		}
		isAssignedValue := use.Operand > 0 // operand 0 is the struct that is assigned to
		if !assignsEnvelopeField(use.Ref) || isAssignedValue {
			return false
		}
		isAssignedAgain = true
	}
	return isAssignedAgain
}

// firstState returns the state at which a function starts to fill an envelope, where the payload is reported:
//
//	e := envelope.Envelope{EventType: "order.paid"} // the first state
//	e.Payload = body                                // the final state
func (q query) firstState(state trace.Ref) trace.Ref {
	for state.Def().Op == lineage.Update {
		previous := skipOtherAssignments(beforeAssignment(state))
		isState := assignsEnvelopeField(previous) || isStructLiteral(previous)
		if !isState || !q.isIntermediate(previous) {
			break
		}
		// Several envelopes may be made from one state, and each needs a position of its own.
		if hasSeveralSuccessors := len(previous.Frame.Users(previous.Node)) > 1; hasSeveralSuccessors {
			break
		}
		state = previous
	}
	return state
}

// skipOtherAssignments goes back over the assignments that set neither the event type, the version nor the payload.
func skipOtherAssignments(node trace.Ref) trace.Ref {
	for node.Def().Op == lineage.Update && !assignsEnvelopeField(node) {
		node = beforeAssignment(node)
	}
	return node
}

// recordEnvelope records the payload of a state, unless the payload depends on a further caller.
func (q query) recordEnvelope(state trace.Ref) (pending trace.Value) {
	envelope := valueOf(state)
	bytes := q.content(fieldWithRole(envelope, gotype.Payload))
	lacksPayload := bytes.Def().Op == lineage.Zero && !isInSource(bytes.Last()) // Payload was never set
	if lacksPayload || q.isIntermediate(state) || q.isRelayed(fieldWithRole(envelope, gotype.Payload)) {
		return resolved()
	}
	value, isJSON := marshalledValue(bytes)
	// Each type gets its own payload. In the repeated call, canSplit is false.
	if boxes, canSplit := q.possibleTypes(value); isJSON && canSplit {
		q.forEachType(boxes, func(q query) trace.Value { return q.recordEnvelope(state) })
		return resolved()
	}
	p := codefacts.Payload{Unknown: "the payload does not come from one call of json.Marshal"}
	origin := bytes
	if isJSON {
		p, origin = q.payloadOf(value, producing)
	}
	event, pending := q.eventOf(envelope)
	if origin.Open {
		return origin
	}
	if pending.Open {
		// A known payload needs the event of each caller. So does a helper that takes the event type as a parameter.
		if isJSON || isOpenParameter(pending) {
			return pending
		}
		// The event is a field of a parameter, and the payload is unknown for every caller.
		// So one record with the callers' names is enough.
		p.Chain = q.callersNamingEvent(envelope)
	}
	if event.name != "" {
		p.Events = []string{event.name}
	} else if isJSON {
		p.Unknown = "the event type is not a constant"
	}
	if !q.overridesVersion { // otherwise another function may still replace the version that is seen here
		p.Version, _ = strconv.Atoi(event.version) // 0 stands for an unknown version
	}
	q.record(p, q.firstState(state))
	return resolved()
}

// An eventRef holds the constant event type and version of an envelope. A part that is not constant is empty.
type eventRef struct{ name, version string }

func (q query) eventOf(envelope trace.Value) (event eventRef, pending trace.Value) {
	name, pendingName := q.constant(fieldWithRole(envelope, gotype.EventType))
	version, pendingVersion := evaluate(q.walk, fieldWithRole(envelope, gotype.Version))
	return eventRef{name, version}, firstOpen(pendingName, pendingVersion)
}

// callersNamingEvent returns the callers that pass on the event type or the version of an envelope, sorted.
func (q query) callersNamingEvent(envelope trace.Value) (names []string) {
	q.walk.Search(func(w trace.Walk) trace.Value {
		outer := query{q.collector, w}
		names = append(names, outer.callerNames()...)
		_, pending := outer.eventOf(envelope)
		return pending
	})
	slices.Sort(names)
	return slices.Compact(names)
}
