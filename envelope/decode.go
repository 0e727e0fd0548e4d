package envelope

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/fault"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A description holds what is known of an Avro type or a Protobuf message beyond its bytes.
type description struct {
	model  any         // an *avro.Type or a protoreflect.MessageDescriptor, which evctl_json_only does not link
	typeID []byte      // equals eventFields.payloadType for a nested payload of this type
	event  *eventCodec // nil unless the type has the fields event_id, event_type and payload

	hasSiblings bool // the type is a message, and its .proto file declares others at the top level
}

// An eventCodec reads whole events in Avro or Protobuf.
type eventCodec struct {
	declared fieldSet
	toJSON   func(data []byte) ([]byte, error)
	scan     func(data []byte) eventFields
	nested   map[string]*codec // the Avro types of nested payloads, by typeID; checking the event checks them
}

// eventFields locate the envelope's fields in an Avro or Protobuf event.
type eventFields struct {
	// regular means that the event has only the envelope's fields, in their usual types,
	// with strings in UTF-8, positive counts, and a timestamp in range.
	regular bool
	seen    fieldSet
	texts   fieldSet // the fields that are strings
	spans   [fieldCount]struct{ begin, end int32 }
	version int64 // schema_version

	payloadType []byte                                // nil unless the payload is a nested record or message
	payloadJSON func(out, data []byte) ([]byte, bool) // converts a nested payload; may be nil
}

// A fieldForm is the way in which Avro or Protobuf encodes a field of the envelope.
type fieldForm byte

const (
	formOther fieldForm = iota // only the conversion to JSON reads it
	formNull
	formText
	formBytes
	formNumber
	formNested
	formTimestamp // google.protobuf.Timestamp
	formAny       // google.protobuf.Any
)

// countFields are the fields that are integers.
const countFields fieldSet = 1<<schemaVersion | 1<<aggregateVersion | 1<<writerEpoch

// lastSecond is the Unix time at the end of the year 9999.
const lastSecond = 253402300799

// fieldIndex returns the index of an envelope field, or -1.
func fieldIndex(name string) int {
	return slices.IndexFunc(members(), func(f field) bool { return f.name == name })
}

func (f *eventFields) text(data []byte, field int) []byte {
	return data[f.spans[field].begin:f.spans[field].end]
}

func (f *eventFields) setSpan(field, begin, end int) {
	f.seen |= 1 << field
	f.spans[field].begin, f.spans[field].end = int32(begin), int32(end)
}

// setNumber reports whether the number is positive and at most limit.
func (f *eventFields) setNumber(field int, n, limit int64) bool {
	f.seen |= 1 << field
	if field == schemaVersion {
		f.version = n
	}
	return n > 0 && n <= limit
}

// A decodedEvent is the original of an event that was converted to JSON.
type decodedEvent struct {
	schema *compiledSchema
	codec  *codec
	data   []byte
	fields eventFields
	value  []byte // data, with the message indexes
}

func (h *wireHeader) hasNestedPayload() bool {
	return h != nil && h.decoded != nil && h.decoded.fields.payloadType != nil
}

// eventCodec returns nil if the topic's records of a type are no events.
func (r *recordReader) eventCodec(c *codec) *eventCodec {
	event := c.described().event
	if event == nil || !r.rule.isEvent(event.declared) {
		return nil
	}
	return event
}

// decode converts an Avro or Protobuf event to JSON. For any other record, and for a nil
// schema, it returns no decodedEvent.
func (r *recordReader) decode(c *compiledSchema, frame wire.Frame) ([]byte, *decodedEvent, error) {
	if c == nil {
		return nil, nil, nil
	}
	if r.custom != nil {
		return r.custom.decode(c.schema, frame, r.rule.plain)
	}
	if c.bytes == nil {
		return nil, nil, r.unlessPlain(c.err)
	}
	selected, data, err := c.bytes.behind(frame.Format, frame.Payload)
	if err != nil {
		return nil, nil, r.unlessPlain(err)
	}
	event := r.eventCodec(selected)
	if event == nil {
		return nil, nil, nil
	}
	value := bytes.Clone(frame.Payload) // a stream reuses the record's memory
	data = value[len(value)-len(data):]
	text, err := event.toJSON(data)
	return text, &decodedEvent{schema: c, codec: selected, data: data, fields: event.scan(data), value: value}, err
}

// unlessPlain drops an error that checkPlain will report.
func (r *recordReader) unlessPlain(err error) error {
	if r.rule.plain {
		return nil
	}
	return err
}

// nestedPayload validates a payload that is a record or message inside its Avro or Protobuf
// event, against the Avro or Protobuf schema c.
func (j *fullValidator) nestedPayload(c *compiledSchema, writer payloadWriter, at *jsondoc.Node) {
	e, ref := j.header.decoded, c.schema.SchemaRef
	var found *fault.Fault
	path := "/payload"
	switch {
	case j.role.names() && c.schema.Format == e.schema.schema.Format:
		found, path = e.readBy(c, writer.compiledSchema)
	case e.fields.hasPayloadOf(c):
		found = c.bytes.check(e.fields.text(e.data, payload), j.role.reads)
	case c.bytes.described().event != nil && bytes.Equal(c.schema.Text, e.schema.schema.Text):
		// The serializer has registered the whole event under its type.
		found, path = e.codec.check(e.data, j.role.reads), ""
	default:
		j.report(rules.PayloadValid, at, path, "type", "%s: the payload has another type in the event's schema %s; check event_type and schema_version", ref, e.schema.schema.SchemaRef)
	}
	if found != nil {
		j.report(ruleOf(found), at, path+found.Path(), "bytes", "%s: %v", ref, found)
	}
}

// readBy returns the first fault that a reader finds in an event with a nested payload, and the
// path at which the fault's own starts. named is the version that the event names; it may be nil.
func (e *decodedEvent) readBy(reader, named *compiledSchema) (_ *fault.Fault, path string) {
	if reader.bytes.described().event != nil && !e.fields.hasPayloadOf(reader) && !e.fields.hasPayloadOf(named) {
		return e.codec.readBy(reader).read(e.data, true), ""
	}
	if found := e.codec.check(e.data, true); found != nil {
		return found, ""
	}
	writer := cmp.Or(e.codec.described().event.nested[string(e.fields.payloadType)], reader.bytes)
	if e.fields.hasPayloadOf(named) { // the copy inside the event's schema may have other names
		writer = named.bytes
	}
	return writer.readBy(reader).read(e.fields.text(e.data, payload), true), "/payload"
}

// hasPayloadOf reports whether a nested payload has the type of a schema, which may be nil.
func (f *eventFields) hasPayloadOf(c *compiledSchema) bool {
	return c != nil && c.bytes != nil && bytes.Equal(f.payloadType, c.bytes.described().typeID)
}

// A decoder is a result of Stream.Decode.
type decoder = func(behind wire.Format, value []byte) ([]byte, error)

// customDecoders calls Stream.Decode once for each schema.
type customDecoders struct {
	create   func(*evctl.Schema) (decoder, error)
	bySchema map[*evctl.Schema]decoder
}

func (d *customDecoders) decode(schema *evctl.Schema, frame wire.Frame, plain bool) (_ []byte, _ *decodedEvent, err error) {
	decode, ok := d.bySchema[schema]
	if !ok {
		if decode, err = d.create(schema); err != nil {
			return nil, nil, err
		}
		d.bySchema[schema] = decode
	}
	if decode == nil {
		return nil, nil, nil
	}
	text, err := decode(frame.Format, frame.Payload)
	if plain && errors.Is(err, errors.ErrUnsupported) {
		return nil, nil, nil
	}
	return text, &decodedEvent{value: bytes.Clone(frame.Payload)}, err
}
