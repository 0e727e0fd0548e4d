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

// A decoding is a decoder together with the call that decodes the whole message.
type decoding struct {
	call          trace.Ref
	bytes         trace.Value // the origin of the input of call
	isSecondStage bool
	outerCall     trace.Ref   // equal to call, unless isSecondStage is set
	outerBytes    trace.Value // the origin of the input of outerCall
}

func (q query) traceDecoding(call trace.Ref, bytes trace.Value) decoding {
	d := decoding{call: call, bytes: bytes, outerCall: call, outerBytes: bytes}
	isFieldAfterCall := bytes.Def().Op == lineage.After && len(bytes.Path) > 0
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
	p, outerTarget := q.payloadOf(otherOperand(d.outerCall), consuming)
	p.Message = true
	isEvent := q.isReceivedBody(d.outerBytes) || isCustomEnvelope(p)
	if !isEvent || typeKeyOf(outerTarget) == gotype.Envelope {
		return resolved()
	}
	decoded, target := q.payloadOf(otherOperand(call), consuming)
	if pending = firstOpen(target, outerTarget); pending.Open {
		return pending
	}
	p.Names, pending = q.namesAround(call)
	if pending.Open {
		return pending
	}
	if p.Unknown == "" {
		field, isEnvelope := payloadField(p)
		if isEnvelope {
			setInner(&p, field)
		}
		switch {
		case !isEnvelope && readsOnlyEventType(p):
			return resolved()
		case d.isSecondStage: // the target is the envelope's inner payload
			if !isEnvelope || !d.decodesField(field) {
				return resolved()
			}
			p.Inner = &decoded
			q.reachesDecoder[keyOf(d.outerCall)] = true
		case isEnvelope && p.Inner.Unknown != "" && kindOf(call) == gotype.Decodes: // the first stage
			q.deferRawEnvelope(call, q.locateDecoded(p, call, target))
			return resolved()
		}
	}
	if topic := q.readerTopic(d.outerBytes); topic != "" && p.Inner == nil {
		p.Names = append(p.Names, []string{topic})
	}
	if kindOf(call) == gotype.DecodesOther {
		p.Unknown = "the message is not decoded by encoding/json"
	}
	q.add(q.locateDecoded(p, call, target))
	return resolved()
}

// decodesField reports whether the input of a second stage is exactly a field of the envelope.
func (d decoding) decodesField(f codefacts.Field) bool {
	return len(d.bytes.Path) == 1 && d.bytes.Last().Name == f.Go
}

// isReceivedBody reports whether bytes are the body of a client's message, or a subscribed handler's parameter.
func (q query) isReceivedBody(bytes trace.Value) bool {
	_, isSubscribed := q.registration(bytes, gotype.Subscribes)
	isParameter := isSubscribed && len(bytes.Path) == 0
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
func (q query) namesAround(call trace.Ref) (names [][]string, pending trace.Value) {
	for _, guard := range q.guardsOf(call) {
		names = append(names, guard.Def().Values())
	}
	for _, caller := range q.walk.Context.Chain() {
		registering := caller.Taker // the call that got the handler as an argument
		role := gotype.CallOf(registering.Def())
		subscribesToTopic := role.Kind == gotype.Subscribes && role.Other > 0 // 0: no argument is the topic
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
	for range maxCopies { // from each call back to the call that made its receiver
		if call.Frame == nil {
			break
		}
		for i := 1; i < len(call.Def().In); i++ {
			if topic := q.globalConstant(valueOf(call.In(i)).Field("Topic")); topic != "" {
				return topic
			}
		}
		receiver := single(origins(q.wholeProgram(), valueOf(call.In(0))))
		call = receiver.Maker()
	}
	return ""
}
