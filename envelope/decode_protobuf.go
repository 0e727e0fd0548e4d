//go:build !evctl_json_only

package envelope

import (
	"bytes"
	"math"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl/envelope/internal/ascii"
	"github.com/evctl/evctl/envelope/internal/eventjson"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// describeMessage identifies a message by its name without the package, because a copy
// inside an event's file often has another package.
func describeMessage(m protobuf.Message) *description {
	scanner := &messageScanner{required: m.Descriptor.RequiredNumbers().Len()}
	event := &eventCodec{toJSON: eventjson.Message(m), scan: scanner.scan}
	for i := range m.Descriptor.Fields().Len() {
		f := m.Descriptor.Fields().Get(i)
		if index := fieldIndex(eventjson.FieldName(f)); index >= 0 {
			event.declared |= 1 << index
			scanner.fields = append(scanner.fields, newMessageField(index, f))
		}
	}
	if !event.declared.has(namingFields) {
		event = nil
	}
	hasSiblings := m.Descriptor.ParentFile().Messages().Len() > 1
	return &description{model: m.Descriptor, typeID: []byte(m.Descriptor.Name()), event: event, hasSiblings: hasSiblings}
}

// A messageField is a field of the envelope in a Protobuf message.
type messageField struct {
	number protowire.Number
	index  int
	form   fieldForm
	oneof  bool   // another field of the envelope may replace it
	limit  int64  // of a number
	typeID []byte // of a nested payload
}

func newMessageField(index int, d protoreflect.FieldDescriptor) *messageField {
	f := &messageField{number: d.Number(), index: index}
	if oneof := d.ContainingOneof(); oneof != nil {
		f.oneof = oneof.Fields().Len() > 1 && oneof.Name() != "payload"
	}
	var message protoreflect.FullName
	if d.Kind() == protoreflect.MessageKind {
		message = d.Message().FullName()
	}
	switch {
	case d.Cardinality() == protoreflect.Repeated:
	case countFields.has(1 << index):
		switch d.Kind() {
		case protoreflect.Int32Kind, protoreflect.Uint32Kind:
			f.form, f.limit = formNumber, math.MaxInt32
		case protoreflect.Int64Kind, protoreflect.Uint64Kind:
			f.form, f.limit = formNumber, math.MaxInt64
		}
	case d.Kind() == protoreflect.StringKind:
		f.form = formText
	case index == occurredAt && message == "google.protobuf.Timestamp":
		f.form = formTimestamp
	case index != payload:
	case d.Kind() == protoreflect.BytesKind:
		f.form = formBytes
	case message == "google.protobuf.Any":
		f.form = formAny
	case message != "" && message.Parent() != "google.protobuf":
		f.form, f.typeID = formNested, []byte(message.Name())
	}
	return f
}

// A messageScanner finds the envelope's fields in a message. It does not check a nested payload.
type messageScanner struct {
	fields   []*messageField
	required int // the number of proto2 required fields, which only the conversion checks
}

func (s *messageScanner) scan(data []byte) (found eventFields) {
	regular, payloads := s.required == 0, 0
	for at := 0; at < len(data); {
		var value wireValue
		if !value.read(data, at) {
			return found
		}
		at = value.end
		f := s.field(value.number)
		if f == nil {
			regular = false
			continue
		}
		if f.index == payload {
			payloads++
		}
		repeated := found.seen.has(1 << f.index)
		regular = f.read(&found, data, &value) && regular && !repeated && !f.oneof
	}
	if payloads > 1 { // a decoder merges the parts, so no span holds the payload
		found.payloadType = nil
	}
	found.regular = regular
	return found
}

// field returns nil for a number that is no field of the envelope.
func (s *messageScanner) field(number protowire.Number) *messageField {
	for _, f := range s.fields {
		if f.number == number {
			return f
		}
	}
	return nil
}

// read notes a value of the field, and reports whether the value is regular.
func (f *messageField) read(found *eventFields, data []byte, v *wireValue) bool {
	if f.form == formNumber {
		return v.kind == protowire.VarintType && found.setNumber(f.index, int64(v.varint), f.limit)
	}
	if v.kind != protowire.BytesType {
		return false
	}
	found.setSpan(f.index, v.begin, v.end)
	filled := v.end > v.begin // in proto3, an empty string is an absent field
	switch f.form {
	case formText:
		found.texts |= 1 << f.index
		return filled && (ascii.Within(data, v.begin, v.end) || utf8.Valid(data[v.begin:v.end]))
	case formBytes:
		return filled
	case formNested:
		found.payloadType = f.typeID
		return true
	case formTimestamp:
		seconds, nanos, ok := valuePair(data, v, protowire.VarintType)
		return ok && seconds.varint <= lastSecond && nanos.varint < 1e9
	case formAny:
		address, value, ok := valuePair(data, v, protowire.BytesType)
		url := data[address.begin:address.end]
		found.payloadType = url[bytes.LastIndexAny(url, "./")+1:]
		found.setSpan(payload, value.begin, value.end)
		return ok && utf8.Valid(url)
	}
	return false
}

// A wireValue is one encoded field. begin and end locate its content, without a length.
type wireValue struct {
	number     protowire.Number
	kind       protowire.Type
	varint     uint64
	begin, end int
}

// read reports whether a whole field starts at the offset.
func (v *wireValue) read(data []byte, at int) bool {
	tag := data[at]
	isShortText := tag&0x87 == byte(protowire.BytesType) && at+1 < len(data) && data[at+1] < 0x80
	if isShortText { // most fields are, and this takes half the time
		v.number, v.kind = protowire.Number(tag>>3), protowire.BytesType
		v.begin = at + 2
		v.end = v.begin + int(data[at+1])
		return v.number > 0 && v.end <= len(data)
	}
	var size int
	v.number, v.kind, size = protowire.ConsumeTag(data[at:])
	if size < 0 {
		return false
	}
	at += size
	var content []byte
	switch v.kind {
	case protowire.VarintType:
		v.varint, size = protowire.ConsumeVarint(data[at:])
	case protowire.BytesType:
		content, size = protowire.ConsumeBytes(data[at:])
	default:
		size = protowire.ConsumeFieldValue(v.number, v.kind, data[at:])
	}
	v.end = at + size
	v.begin = v.end - len(content)
	return size >= 0
}

// valuePair reads a nested message whose fields 1 and 2 are of one kind.
func valuePair(data []byte, message *wireValue, kind protowire.Type) (first, second wireValue, ok bool) {
	for at := message.begin; at < message.end; {
		var v wireValue
		ok := v.read(data[:message.end], at)
		switch {
		case !ok || v.kind != kind || v.number > 2:
			return wireValue{}, wireValue{}, false
		case v.number == 1:
			first = v
		default:
			second = v
		}
		at = v.end
	}
	return first, second, true
}
