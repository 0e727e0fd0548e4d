package eventjson

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Message returns a function that converts a Protobuf event; see records.MessageJSON.
func Message(of protobuf.Message) func(data []byte) ([]byte, error) {
	c := &converter{of, protojson.MarshalOptions{UseProtoNames: true, AllowPartial: true, Resolver: of.Types}}
	return c.event
}

// FieldName returns a field's name in the envelope. Each member of a oneof named payload is
// the payload, if the message has the envelope's versions too: many plain messages have such a oneof.
func FieldName(f protoreflect.FieldDescriptor) string {
	oneof, siblings := f.ContainingOneof(), f.ContainingMessage().Fields()
	inPayload := oneof != nil && oneof.Name() == "payload"
	if inPayload && siblings.ByName("schema_version") != nil && siblings.ByName("aggregate_version") != nil {
		return "payload"
	}
	return string(f.Name())
}

type converter struct {
	of   protobuf.Message
	json protojson.MarshalOptions
}

func (c *converter) event(data []byte) ([]byte, error) {
	m, err := protobuf.Unmarshal(c.of.Descriptor, data)
	if err != nil {
		return nil, err
	}
	out := []byte{'{'}
	fields := c.of.Descriptor.Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if !m.Has(f) {
			continue
		}
		if len(out) > 1 {
			out = append(out, ',')
		}
		out = append(jsondoc.AppendString(out, FieldName(f)), ':')
		if out, err = c.field(out, m, f); err != nil {
			return nil, fmt.Errorf("field %s: %w", f.Name(), err)
		}
		if len(out) > MaxRecord {
			return nil, OversizedRecord()
		}
	}
	return append(out, '}'), nil
}

func (c *converter) field(out []byte, m protoreflect.Message, f protoreflect.FieldDescriptor) ([]byte, error) {
	if f.Cardinality() == protoreflect.Repeated {
		return c.other(out, m, f)
	}
	value, payload := m.Get(f), FieldName(f) == "payload"
	switch f.Kind() {
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind,
		protoreflect.Int64Kind, protoreflect.Sint64Kind, protoreflect.Sfixed64Kind:
		return strconv.AppendInt(out, value.Int(), 10), nil
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind, protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return strconv.AppendUint(out, value.Uint(), 10), nil
	case protoreflect.StringKind:
		if payload {
			return AppendPayload(out, []byte(value.String()), avro.String)
		}
		return AppendSized(out, []byte(value.String()), avro.String)
	case protoreflect.BytesKind:
		if payload {
			return AppendPayload(out, value.Bytes(), avro.Bytes)
		}
		return AppendSized(out, value.Bytes(), avro.Bytes)
	case protoreflect.MessageKind:
		return c.message(out, m, f)
	}
	return c.other(out, m, f)
}

// message writes a time, or the number or text in a wrapper, as the envelope wants
// them, and other messages as ProtoJSON does.
func (c *converter) message(out []byte, m protoreflect.Message, f protoreflect.FieldDescriptor) ([]byte, error) {
	inside := m.Get(f).Message()
	fields := inside.Descriptor().Fields()
	switch f.Message().FullName() {
	case "google.protobuf.Timestamp":
		seconds, nanos := inside.Get(fields.ByNumber(1)).Int(), inside.Get(fields.ByNumber(2)).Int()
		if seconds >= firstSecond && seconds <= lastSecond && nanos >= 0 && nanos < 1e9 {
			at := time.Unix(seconds, nanos)
			if f.Name() == "occurred_at" { // as for a timestamp of Avro or Parquet; see ToMillis
				at = at.Truncate(time.Millisecond)
			}
			return AppendTime(out, at), nil
		} // other refuses it
	case "google.protobuf.Int64Value":
		return strconv.AppendInt(out, inside.Get(fields.ByNumber(1)).Int(), 10), nil
	case "google.protobuf.UInt64Value":
		return strconv.AppendUint(out, inside.Get(fields.ByNumber(1)).Uint(), 10), nil
	case "google.protobuf.BytesValue":
		if FieldName(f) == "payload" {
			return AppendPayload(out, inside.Get(fields.ByNumber(1)).Bytes(), avro.Bytes)
		}
	case "google.protobuf.Any": // the event's own schema need not import the payload's type
		_, err := c.of.Types.FindMessageByURL(inside.Get(fields.ByNumber(1)).String())
		if err != nil && FieldName(f) == "payload" {
			return AppendSized(out, inside.Get(fields.ByNumber(2)).Bytes(), avro.Bytes)
		}
	case "google.protobuf.StringValue":
		if FieldName(f) == "payload" {
			return AppendPayload(out, []byte(inside.Get(fields.ByNumber(1)).String()), avro.String)
		}
	}
	return c.other(out, m, f)
}

// The range of a google.protobuf.Timestamp: the years 1 to 9999.
const (
	firstSecond = -62135596800
	lastSecond  = 253402300799
)

// other writes a field as ProtoJSON does, which it tells of a message alone, and
// whose spaces differ from build to build.
func (c *converter) other(out []byte, m protoreflect.Message, f protoreflect.FieldDescriptor) ([]byte, error) {
	alone := m.New()
	alone.Set(f, m.Get(f))
	text, err := c.json.Marshal(alone.Interface())
	if err != nil {
		return nil, protobuf.Plain(err)
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, text); err != nil {
		return nil, err
	}
	name := len(`{"":`) + len(f.Name())
	return append(out, compact.Bytes()[name:compact.Len()-1]...), nil
}
