package payload

import (
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file recognises a team's custom envelope by the JSON names of its fields:
//
//	type Event struct {
//		Type    string          `json:"event_type"`
//		Payload json.RawMessage `json:"payload"`
//	}
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

// rootShape returns the shape of a payload's own type.
func rootShape(p codefacts.Payload) codefacts.Shape {
	shape, _ := p.Resolve(p.Shape)
	return shape
}

func isStruct(p codefacts.Payload) bool {
	if p.Shapes == nil {
		return false
	}
	_, kind := p.Resolve(p.Shape)
	return kind == codefacts.Struct
}

// fieldNamed returns the field with the first of the JSON names that a payload has. Case and separators are ignored.
func fieldNamed(p codefacts.Payload, names ...string) (codefacts.Field, bool) {
	for _, name := range names {
		for _, f := range rootShape(p).Fields {
			if strings.EqualFold(withoutSeparators(f.Name), name) {
				return f, true
			}
		}
	}
	return codefacts.Field{}, false
}

func withoutSeparators(name string) string {
	name = strings.ReplaceAll(name, "_", "")
	return strings.ReplaceAll(name, "-", "")
}

// eventTypeField returns the field that may name the event.
func eventTypeField(p codefacts.Payload) (codefacts.Field, bool) {
	return fieldNamed(p, "eventtype", "eventname", "type", "event")
}

// payloadField returns the field in which a custom envelope would hold the payload.
func payloadField(p codefacts.Payload) (codefacts.Field, bool) {
	for _, name := range []string{"payload", "data", "body", "detail", "event"} {
		f, exists := fieldNamed(p, name)
		if !exists {
			continue
		}
		switch _, kind := p.Resolve(f.Shape); kind {
		case codefacts.Struct, codefacts.Map, codefacts.Opaque:
			return f, true
		}
	}
	return codefacts.Field{}, false
}

// isCustomEnvelope reports whether the names of a struct prove that it is an envelope, even without a broker.
func isCustomEnvelope(p codefacts.Payload) bool {
	if !isStruct(p) {
		return false
	}
	_, hasEventType := fieldNamed(p, "eventtype")
	_, hasPayload := fieldNamed(p, "payload")
	return hasEventType && hasPayload && rootShape(p).Type != gotype.Envelope
}

// setInner records the payload field of an envelope as its inner payload, with the static type of that field.
// The inner payload is unknown if the type is opaque, as json.RawMessage and any are.
func setInner(envelope *codefacts.Payload, f codefacts.Field) {
	inner := &codefacts.Payload{Consumer: envelope.Consumer, Shapes: envelope.Shapes, Shape: f.Shape}
	if _, kind := envelope.Resolve(f.Shape); kind == codefacts.Opaque {
		inner.Shapes = nil
		inner.Unknown = "the Go type in the envelope's " + strconv.Quote(f.Name) + " could not be followed"
	}
	envelope.Member = f.Name
	envelope.Inner = inner
}

// readEnvelopeFields adds the version, the inner payload and the event type that a marshalled struct holds.
func (q query) readEnvelopeFields(p *codefacts.Payload, marshalled trace.Value) (pending trace.Value) {
	if f, exists := fieldNamed(*p, "schemaversion", "eventversion"); exists {
		version, pendingVersion := evaluate(q.walk, marshalled.Field(f.Go))
		if isOpenParameter(pendingVersion) { // for a field of a parameter, the version stays unknown
			return pendingVersion
		}
		p.Version, _ = strconv.Atoi(version) // 0 stands for an unknown version
	}
	if f, exists := payloadField(*p); exists {
		setInner(p, f)
		if pending = q.refineInner(p, marshalled.Field(f.Go)); pending.Open {
			return pending
		}
	}
	f, exists := ownEventTypeField(*p)
	if !exists {
		return resolved()
	}
	eventType, pending := q.constant(marshalled.Field(f.Go))
	if eventType != "" {
		p.NamedBy = f.Name
		p.Names = [][]string{{eventType}}
	}
	return pending
}

// ownEventTypeField is like eventTypeField, but skips a field called "event" that holds the payload.
func ownEventTypeField(p codefacts.Payload) (codefacts.Field, bool) {
	f, exists := eventTypeField(p)
	holdsPayload := f.Name == p.Member
	return f, exists && !holdsPayload
}

// refineInner replaces an unknown inner payload with the dynamic type of the field's value,
// or with the type that the field's bytes encode.
func (q query) refineInner(envelope *codefacts.Payload, field trace.Value) (pending trace.Value) {
	if isKnown(*envelope.Inner) {
		return resolved()
	}
	if value, isJSON := marshalledValue(q.content(field)); isJSON {
		field = value
	}
	inner, origin := q.payloadOf(field, producing)
	if isKnown(inner) {
		envelope.Inner = &inner
	}
	return pendingIfOpen(origin)
}
