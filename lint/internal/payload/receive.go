package payload

import (
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file handles a decoder of a broker's message. A custom envelope is often decoded in two stages:
//
//	json.Unmarshal(msg.Value, &event)     // the outer call
//	json.Unmarshal(event.Payload, &paid)  // a second stage
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

// A decoding describes one call of a decoder. In a second stage, the call decodes a field that an outer call has filled.
type decoding struct {
	call          trace.Ref
	bytes         trace.Value // the origin of the input of call
	isSecondStage bool
	outerCall     trace.Ref   // equal to call, unless isSecondStage is set
	outerBytes    trace.Value // the origin of the input of outerCall
}

func (q query) traceDecoding(call trace.Ref, bytes trace.Value) decoding {
	d := decoding{call: call, bytes: bytes, outerCall: call, outerBytes: bytes}
	// A field that a decoder has filled is a second stage, unless the field is itself the body of a message or
	// the payload of evctl's envelope.
	isFieldAfterCall := bytes.Def().Op == lineage.After && !isWhole(bytes)
	d.isSecondStage = isFieldAfterCall && !isExistingBody(bytes) && isDecoder(bytes.Maker())
	if d.isSecondStage {
		d.outerCall = bytes.Maker()
		d.outerBytes = q.content(dataOperand(d.outerCall))
	}
	return d
}

// recordDecodedMessage records the type that a message or the payload of a custom envelope is decoded
// into, unless the type or the event depends on a further caller.
func (q query) recordDecodedMessage(call trace.Ref, bytes trace.Value) (pending trace.Value) {
	d := q.traceDecoding(call, bytes)
	if d.outerBytes.Open {
		return d.outerBytes
	}
	message, outerTarget := q.payloadOf(decoderTarget(d.outerCall), consuming)
	message.Message = true
	isEvent := q.isReceivedBody(d.outerBytes) || isCustomEnvelope(message)
	isEvctlEnvelope := typeKeyOf(outerTarget) == gotype.Envelope // recordDecodedPayload handles its payload
	if !isEvent || isEvctlEnvelope {
		return resolved()
	}
	decoded, target := q.payloadOf(decoderTarget(call), consuming)
	if pending = firstOpen(target, outerTarget); pending.Open {
		return pending
	}
	message.Names, pending = q.namesAround(call)
	if pending.Open {
		return pending
	}
	if isKnown(message) {
		switch q.setDecodedInner(&message, d, decoded) {
		case decodesNoPayload:
			return resolved()
		case leavesPayloadRaw:
			q.deferRawEnvelope(call, q.locateDecoded(message, call, target))
			return resolved()
		}
	}
	isBareEvent := message.Inner == nil // no envelope names the event, so the topic may name it
	if topic := q.readerTopic(d.outerBytes); topic != "" && isBareEvent {
		message.Names = append(message.Names, []string{topic})
	}
	if kindOf(call) == gotype.DecodesOther {
		message.Unknown = "the message is not decoded by encoding/json"
	}
	q.add(q.locateDecoded(message, call, target))
	return resolved()
}

// A decoderOutcome says what one call of a decoder does with the payload of a message.
type decoderOutcome int

const (
	decodesPayload   decoderOutcome = iota // the message is recorded at this call
	decodesNoPayload                       // the call decodes only the event type, or some other field
	leavesPayloadRaw                       // the call decodes an envelope, and a second stage may decode the payload
)

// setDecodedInner sets the inner payload of a message that is a custom envelope, and says what the call of d decodes.
// decoded describes the type that this call decodes into.
func (q query) setDecodedInner(message *codefacts.Payload, d decoding, decoded codefacts.Payload) decoderOutcome {
	field, isEnvelope := payloadField(*message)
	if !isEnvelope { // the message is the event itself, so a second stage decodes an ordinary field
		if readsOnlyEventType(*message) || d.isSecondStage {
			return decodesNoPayload
		}
		return decodesPayload
	}
	setInner(message, field)
	if d.isSecondStage {
		if !d.decodesField(field) {
			return decodesNoPayload
		}
		message.Inner = &decoded
		q.reachesDecoder[keyOf(d.outerCall)] = true
		return decodesPayload
	}
	hasRawPayload := !isKnown(*message.Inner) // such as a json.RawMessage
	isJSONDecoder := kindOf(d.call) == gotype.Decodes
	if hasRawPayload && isJSONDecoder {
		return leavesPayloadRaw
	}
	return decodesPayload
}

// decodesField reports whether the input of a second stage is exactly a field of the envelope.
func (d decoding) decodesField(f codefacts.Field) bool {
	return len(d.bytes.Path) == 1 && d.bytes.Last().Name == f.Go
}

// isReceivedBody reports whether bytes are the body of a client's message, or a subscribed handler's parameter.
func (q query) isReceivedBody(bytes trace.Value) bool {
	_, isSubscribed := q.registration(bytes, gotype.Subscribes)
	isParameter := isSubscribed && isWhole(bytes)
	return isParameter || bytes.Last().Role == gotype.Body || kindOf(bytes.Maker()) == gotype.Body
}

// readsOnlyEventType reports whether a struct only serves to choose the type for another decoder.
func readsOnlyEventType(p codefacts.Payload) bool {
	_, hasEventType := eventTypeField(p)
	return hasEventType && len(rootShape(p).Fields) == 1
}

// deferRawEnvelope keeps an envelope with a raw payload for [collector.collectUndecodedEnvelopes],
// because a second stage may still decode that payload.
func (c *collector) deferRawEnvelope(call trace.Ref, envelope codefacts.Payload) {
	if !c.isCoveredByDirective(envelope) {
		key := keyOf(call)
		c.rawEnvelopes[key] = append(c.rawEnvelopes[key], envelope)
	}
}

// namesAround returns the constants in the path conditions of a decoder, and the topic of its handler's subscription.
// If the context has several subscriptions, only the outermost one can be pending.
func (q query) namesAround(call trace.Ref) (names [][]string, pending trace.Value) {
	for _, guard := range q.guardsOf(call) {
		names = append(names, guard.Def().Values())
	}
	for _, caller := range q.walk.Context.Chain() {
		registering := caller.Taker // the call that got the handler as an argument
		role := gotype.CallOf(registering.Def())
		subscribesToTopic := role.Kind == gotype.Subscribes && role.Other > 0 // Other is the operand with the topic, or 0
		if !subscribesToTopic {
			continue
		}
		var topic string
		topic, pending = q.topic(otherOperand(registering))
		if topic != "" {
			names = append(names, []string{topic})
		}
	}
	return names, pending
}

// readerTopic returns the constant topic in the configuration of the reader that has returned a message, or "":
//
//	kafka.NewReader(kafka.ReaderConfig{Topic: "orders"}).FetchMessage(ctx)
func (q query) readerTopic(message trace.Value) string {
	call := message.Maker()
	for range maxSteps { // from each call back to the call that made its receiver
		if !isNode(call) {
			break
		}
		for i := 1; i < len(call.Def().In); i++ { // the arguments; input 0 is the receiver
			if topic := q.globalConstant(valueOf(call.In(i)).Field("Topic")); topic != "" {
				return topic
			}
		}
		receiver := single(origins(q.wholeProgram(), valueOf(call.In(0))))
		call = receiver.Maker()
	}
	return ""
}
