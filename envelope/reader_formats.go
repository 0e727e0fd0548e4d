//go:build !evctl_json_only

package envelope

import (
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl/envelope/internal/resolution"
	"github.com/evctl/evctl/internal/schema/avro"
	protofile "github.com/evctl/evctl/internal/schema/protobuf"
)

// adaptAvro implements codec.adapt.
func (c *codec) adaptAvro(pair *codec) {
	writer, reader := pair.described().model.(*avro.Type), c.described().model.(*avro.Type)
	pair.resolve = resolution.New(writer, reader, false).Check
	pair.logical = resolution.New(writer, reader, true).Check
}

// adapt implements codec.adapt. Protobuf bytes carry their own structure, so the writer's
// schema only selects the reader's message.
func (s *messageSelector) adapt(pair *codec) {
	written := pair.described().model.(protoreflect.MessageDescriptor)
	c, err := s.counterpart(written, pair)
	switch {
	case err != nil:
		pair.refuse("%v", err)
	case c == nil:
		pair.refuse("the reader has no message %s", written.FullName())
	default:
		pair.check = c.check
	}
}

// counterpart returns the message with the name of a writer's message. If that was renamed, it
// returns the subject's message for the subject's, or else the one in the same place, or nil.
func (s *messageSelector) counterpart(written protoreflect.MessageDescriptor, writer *codec) (*codec, error) {
	file, _ := s.file() // s.own has compiled
	messages := protofile.Ranked(file.Messages())
	hasName := func(m protoreflect.MessageDescriptor) bool { return m.FullName() == written.FullName() }
	if i := slices.IndexFunc(messages, hasName); i >= 0 {
		return s.codecOf(messages[i])
	}
	if isOfSubject := writer.selected != nil; isOfSubject {
		return s.own, nil
	}
	if message, ok := file.At(writer.indexes); ok {
		return s.codecOf(message)
	}
	return nil, nil
}
