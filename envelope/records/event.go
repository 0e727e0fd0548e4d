package records

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/eventjson"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/opaque"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// required are fields that tell an event from other records.
func required() []string { return []string{"event_id", "event_type", "payload"} }

// Decoder returns what reads one event that an Avro or Protobuf schema describes,
// with the fields of the envelope, behind a header of a registry's serializer. It
// writes it as a record of a container or a message of a file is written. It is nil
// if the schema is of something else. A stream reads such events without a Decoder.
func Decoder(schema *evctl.Schema) (func(behind wire.Format, value []byte) ([]byte, error), error) {
	if err := opaque.Refuse(schema); err != nil && schema.Format != evctl.JSON {
		return nil, err
	}
	switch schema.Format {
	case evctl.Avro:
		return avroDecoder(schema)
	case evctl.Protobuf:
		return protobufDecoder(schema)
	}
	return nil, nil
}

func avroDecoder(schema *evctl.Schema) (func(behind wire.Format, value []byte) ([]byte, error), error) {
	parsed, err := avro.Parse(schema)
	if err != nil {
		return nil, err
	}
	fields := map[string]bool{}
	for _, f := range parsed.Root.Fields {
		fields[f.Name] = true
	}
	for _, name := range required() {
		if !fields[name] {
			return nil, nil
		}
	}
	return func(_ wire.Format, value []byte) ([]byte, error) {
		return eventjson.Datum(value, parsed.Root)
	}, nil
}

// protobufDecoder reads the message that the indexes before it name.
func protobufDecoder(schema *evctl.Schema) (func(behind wire.Format, value []byte) ([]byte, error), error) {
	file, err := protobuf.Compile(context.Background(), schema) // it does no I/O: the schema holds its imports
	if err != nil {
		return nil, err
	}
	is := false
	for i := range file.Messages().Len() {
		is = is || isEvent(file.Messages().Get(i))
	}
	if !is {
		return nil, nil
	}
	types, ranked := file.Types(), protobuf.Ranked(file.Messages())
	return func(behind wire.Format, value []byte) ([]byte, error) {
		indexes, message, err := indexesOf(behind, value, ranked)
		if err != nil {
			return nil, err
		}
		d, ok := file.At(indexes)
		if !ok || !isEvent(d) {
			return nil, plainMessageError(indexes)
		}
		return MessageJSON(protobuf.Message{Descriptor: d, Types: types})(message)
	}, nil
}

// A plainMessageError holds message indexes that select no event; see envelope.Stream.Decode.
type plainMessageError []int

func (e plainMessageError) Error() string {
	return fmt.Sprintf("message indexes %v do not select a message with the envelope's fields", []int(e))
}

func (plainMessageError) Unwrap() error { return errors.ErrUnsupported }

// indexesOf is wire.Indexes behind a header of any format.
func indexesOf(format wire.Format, value []byte, ranked []protoreflect.MessageDescriptor) ([]int, []byte, error) {
	if format != wire.Glue {
		return wire.Indexes(value)
	}
	rank, message, err := wire.Rank(value)
	if err != nil {
		return nil, nil, err
	}
	if rank >= len(ranked) {
		return nil, nil, fmt.Errorf("message index %d is out of range: the .proto file has %d messages", rank, len(ranked))
	}
	return protobuf.MessageIndexes(ranked[rank]), message, nil
}

func isEvent(d protoreflect.MessageDescriptor) bool {
	for _, name := range required() {
		if d.Fields().ByName(protoreflect.Name(name)) == nil {
			return false
		}
	}
	return true
}
