package validate

import (
	"slices"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
	"github.com/evctl/evctl/internal/app/usage"
)

// protobufReader reads length-delimited Protobuf messages, which may be compressed.
// The format has no magic bytes, so it is recognized by the file name.
//
// Imports are searched for in the directory of the .proto file and in its parents. A message that
// cannot be decoded is a finding. A length over max-bytes or a truncated file ends the run with an
// error that gives the offset.
type protobufReader struct{}

func protobufExtensions() []string { return []string{".binpb", ".pb"} }

func (protobufReader) extensions(messages MessageType) []string {
	if messages.File == "" {
		return nil
	}
	return protobufExtensions()
}

func (protobufReader) accepts(f *inputFile) bool {
	ext := formatExt(f.Name)
	return slices.Contains(protobufExtensions(), ext) || f.toJSON != nil && !slices.Contains(Extensions(f.messages), ext)
}

func (protobufReader) attach(f *inputFile, stream *envelope.Stream) error {
	if f.toJSON == nil && f.subject.Subject == "" {
		return usage.Errorf("add --proto FILE --message NAME, or --subject for messages without an envelope", "a Protobuf file needs a message type")
	}
	messages, err := records.Unpack(f.sequential)
	if err != nil {
		return err
	}
	f.decoder = messages
	stream.Records, stream.JSON = records.Messages(messages, f.maxBytes), f.toJSON
	stream.Framed = f.toJSON == nil
	return nil
}
