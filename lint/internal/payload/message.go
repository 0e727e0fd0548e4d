package payload

import (
	"cmp"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the Go type and the event names of the message at one site.
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

const notMarshalled = "the message does not come from one call of json.Marshal"

// A body is the traced content of a message.
type body struct {
	bytes  trace.Value // the single origin of the content, or zero if there are several origins
	value  trace.Value // the argument of json.Marshal, or else the content itself
	isJSON bool        // the bytes come from json.Marshal
}

// A bodyKey identifies a body by two nodes: the origin of its bytes, and the conversion
// of the encoded value to an interface. The second node tells the types of one json.Marshal call apart.
type bodyKey struct{ bytes, box nodeKey }

func (q query) traceBody(site messageSite) body {
	b := body{bytes: q.content(site.body)}
	b.value, b.isJSON = marshalledValue(b.bytes)
	if !b.isJSON {
		b.value = site.body
	}
	return b
}

// recordMessage records the payload of a site, unless the payload depends on a further caller.
func (q query) recordMessage(site messageSite) (pending trace.Value) {
	b := q.traceBody(site)
	if isBodyOfParameter(b.bytes) {
		return b.bytes
	}
	if isRecordedElsewhere(site, b) || !b.isJSON && q.isRelayed(site.body) {
		return resolved()
	}
	if boxes, canSplit := q.possibleTypes(b.value); b.isJSON && canSplit { // each type gets its own payload
		q.forEachType(boxes, func(q query) trace.Value { return q.recordMessage(site) })
		return resolved()
	}
	p, origin, hasContent := q.payloadOfBody(site, b)
	if !hasContent {
		return resolved()
	}
	if origin.Open {
		return origin
	}
	key := bodyKey{bytes: keyOf(b.bytes.Ref), box: keyOf(origin.Type)}
	isEvctlEnvelope := typeKeyOf(origin) == gotype.Envelope // collectEnvelopes records its payload
	if isEvctlEnvelope || q.isRedundantBuild(site, b, key) {
		return resolved()
	}
	if pending = q.nameEvent(&p, site, b); pending.Open {
		return pending
	}
	if p.Inner != nil && !isKnown(*p.Inner) && p.Names == nil { // a relay may wrap the stored bytes of any event
		f, _ := payloadField(p)
		p.EnvelopeOnly = q.isRelayed(b.value.Field(f.Go))
	}
	p.Unknown = cmp.Or(site.unknown, p.Unknown)
	if !site.onlyBuilds {
		q.publishedBodies[key] = true // isRedundantBuild then leaves out the site that builds this body
	}
	q.record(p, site.node)
	return resolved()
}

// isBodyOfParameter reports whether the whole message is an open parameter:
//
//	func send(m kafka.Message) { writer.WriteMessages(ctx, m) }
func isBodyOfParameter(bytes trace.Value) bool {
	// This package has selected the body of m. If the code itself reads m.Value, it forwards another message's body.
	return bytes.Open && isExistingBody(bytes) && !isInSource(bytes.Last())
}

// isRecordedElsewhere reports whether a site forwards the body of another message, or publishes one
// of several messages. Each of these messages is recorded where it is built.
func isRecordedElsewhere(site messageSite, b body) bool {
	hasSeveralOrigins := !isNode(b.bytes.Ref)
	publishesMessageStruct := isExistingBody(site.body) && !site.onlyBuilds
	isOneOfSeveral := hasSeveralOrigins && publishesMessageStruct
	return isExistingBody(b.bytes) || isOneOfSeveral
}

// isRedundantBuild reports whether a site publishes nothing itself, and its body is
// either recorded at a publish call already, or only sent as an HTTP response.
func (q query) isRedundantBuild(site messageSite, b body, key bodyKey) bool {
	if !site.onlyBuilds {
		return false
	}
	if q.publishedBodies[key] {
		return true
	}
	return b.isJSON && q.usageOf(b.bytes) == sentAsResponse
}

// payloadOfBody returns the payload of a body, and the origin of its type, which may be open.
// hasContent is false if the body is nil or was never set.
func (q query) payloadOfBody(site messageSite, b body) (p codefacts.Payload, origin trace.Value, hasContent bool) {
	p, origin = q.payloadOf(b.value, producing)
	p.Message = true
	switch {
	case b.isJSON, site.encodesJSON && isStruct(p): // the program or the callee encodes the value as JSON
		return p, origin, true
	case isStruct(p): // the client encodes the struct in an unknown format
		p.Unknown = notMarshalled
		p.AvroShapes = q.avroShapesOf(origin)
		return p, origin, true
	case b.bytes.Is(lineage.Zero):
		return p, origin, false
	}
	// The body is bytes from another source, perhaps from an Avro encoder.
	encodedBox := q.nonJSONEncodedBox(b.bytes)
	p = codefacts.Payload{Message: true, Unknown: notMarshalled, AvroShapes: q.avroShapesOf(encodedBox)}
	if encodedBox.Open {
		return p, encodedBox, true
	}
	return p, b.bytes, true
}

// nameEvent adds the names that may identify the event: from the fields of the body, and from the site.
func (q query) nameEvent(p *codefacts.Payload, site messageSite, b body) (pending trace.Value) {
	if isKnown(*p) {
		if pending = q.readEnvelopeFields(p, b.value); pending.Open {
			return pending
		}
	}
	for _, name := range site.names {
		p.Names = append(p.Names, []string{name})
	}
	if isTypedEnvelope(*p) { // many events may share its topic
		return resolved()
	}
	for _, topic := range site.topics {
		name, pendingTopic := q.topic(topic)
		switch {
		case pendingTopic.Open:
			return pendingTopic
		case name != "":
			p.Names = append(p.Names, []string{name})
		default: // the name of a setting, as in cfg.Topics.Paid, may still tell the event
			p.Settings = append(p.Settings, q.settingNames(topic)...)
		}
	}
	return resolved()
}

// isTypedEnvelope reports whether a payload has both an inner payload and a field for the event type.
func isTypedEnvelope(p codefacts.Payload) bool {
	if p.Inner == nil {
		return false
	}
	_, hasEventType := ownEventTypeField(p)
	return hasEventType
}
