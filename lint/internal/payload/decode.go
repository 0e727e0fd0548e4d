package payload

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the calls that decode payloads, and handles the payload of evctl's envelope:
//
//	case "order.paid":
//		json.Unmarshal(e.Payload, &paid)
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

// collectDecoders records the types that payloads and messages are decoded into.
func (c *collector) collectDecoders() {
	for _, call := range c.nodesWithRole(gotype.Decodes, gotype.DecodesOther) {
		c.inEachContext(func(q query) trace.Value { return q.recordDecoder(call) })
	}
}

// recordDecoder records the type that one call decodes into. The input of the call is either
// the payload of evctl's envelope, or other bytes that may be a message (see receive.go).
func (q query) recordDecoder(call trace.Ref) (pending trace.Value) {
	inputs := contentOrigins(q.walk, dataOperand(call))
	bytes := single(inputs)
	if i := slices.IndexFunc(inputs, isExistingBody); i >= 0 {
		bytes = inputs[i] // the first message body stands for all inputs
		for _, input := range inputs {
			q.reachesDecoder[readOf(input)] = true
		}
	}
	if bytes.Last().Role == gotype.Payload {
		return q.recordDecodedPayload(call, bytes)
	}
	return q.recordDecodedMessage(call, bytes)
}

// readOf returns the field selection or the call that reads bytes from a message or an envelope.
func readOf(bytes trace.Value) nodeKey { return keyOf(cmp.Or(bytes.Last().At, bytes.Maker())) }

// recordDecodedPayload records the type that the payload of evctl's envelope is decoded into,
// unless the type or the event depends on a further caller.
func (q query) recordDecodedPayload(call trace.Ref, bytes trace.Value) (pending trace.Value) {
	p, target := q.payloadOf(decoderTarget(call), consuming)
	reaching, pending := q.eventsReaching(call, bytes)
	p.Events = reaching.events
	switch {
	case target.Open || pending.Open:
		return firstOpen(target, pending)
	case !reaching.isRestricted && bytes.Open: // a caller may test the event type before it passes the envelope
		return bytes
	case kindOf(call) == gotype.DecodesOther:
		p.Unknown = "the payload is not decoded by encoding/json"
	case !reaching.isRestricted:
		p.Unknown = "no comparison, switch or list of types tells which event is decoded"
	case len(p.Events) == 0: // the conditions exclude each other, so no event reaches the call
		return resolved()
	}
	q.add(q.locateDecoded(p, call, target))
	return resolved()
}

// An eventSet holds the event types that can reach a node. The zero value stands for all event types.
type eventSet struct {
	isRestricted bool
	events       []string // if isRestricted is set; may be empty
}

// intersect returns the events of the set that are also allowed. It reuses the list allowed.
func (s eventSet) intersect(allowed []string) eventSet {
	if s.isRestricted {
		allowed = slices.DeleteFunc(allowed, func(event string) bool { return !slices.Contains(s.events, event) })
	}
	return eventSet{isRestricted: true, events: allowed}
}

// eventsReaching returns the event types that can reach a decoder, by its path conditions and by the options of the inbox.
func (q query) eventsReaching(call trace.Ref, bytes trace.Value) (reaching eventSet, pending trace.Value) {
	envelope := trace.Value{Ref: bytes.Ref, Path: bytes.Path[:len(bytes.Path)-1]} // e, for e.Payload
	eventType := fieldWithRole(envelope, gotype.EventType)
	for _, guard := range q.guardsOf(call) {
		compared := valueOf(guard.To(guard.Def().With[0])) // x in switch x, or in x == "order.paid"
		if q.content(compared).Same(eventType) {
			reaching = reaching.intersect(guard.Def().Values())
		}
	}
	inbox, isHandler := q.registration(bytes, gotype.Inbox)
	if !isHandler {
		return reaching, resolved()
	}
	options := otherOperand(inbox)
	accepted, isConstantList, pending := q.constantList(options.Field("Types"))
	if isConstantList {
		reaching = reaching.intersect(accepted)
	}
	return reaching, pending
}

// guardsOf returns the path conditions (Guard nodes) that hold at a call and at the call sites
// of the context, the innermost first. Each says that a value is one of some constants.
func (q query) guardsOf(call trace.Ref) (guards []trace.Ref) {
	for _, node := range slices.Concat([]trace.Ref{call}, q.callSites()) {
		for node.Def().Guard != 0 { // each Guard names the one that encloses it, and 0 ends the chain
			node = node.To(node.Def().Guard)
			guards = append(guards, node)
		}
	}
	return guards
}

// registration returns the call that has registered a handler, if the bytes come from the handler's parameter.
// ok is true only if that call has the given kind. For the bytes data below, the call is Subscribe:
//
//	bus.Subscribe("orders", func(data []byte) { … })
func (q query) registration(bytes trace.Value, kind string) (call trace.Ref, ok bool) {
	if bytes.Def().Op != lineage.Param {
		return trace.Ref{}, false
	}
	handlerKey := bytes.Def().Text // a Param names its function
	caller := q.walk.Caller(bytes.Frame, handlerKey)
	if caller == nil {
		return trace.Ref{}, false
	}
	registering := caller.Taker // the call that got the handler as an argument
	return registering, kindOf(registering) == kind
}

// locateDecoded places a payload at its decoder or, if a caller passes the target, at the outermost call.
func (q query) locateDecoded(p codefacts.Payload, call trace.Ref, target trace.Value) codefacts.Payload {
	typeSource := cmp.Or(target.Type, target.Ref) // the Box that names the target's type, or else the target itself
	isFromCaller := typeSource.Frame != call.Frame
	if isFromCaller {
		return q.locate(p, call, q.outermostCall(call))
	}
	return q.locate(p, call, call)
}
