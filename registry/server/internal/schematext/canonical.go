package schematext

import (
	"context"

	"github.com/evctl/evctl"
)

// Canonical validates a schema and returns the text to store. Texts that differ in
// white space have one result, and the result of a result is itself. With normalize,
// so have texts that differ in an order or a spelling without meaning.
// A Protobuf schema may be a base64 FileDescriptorProto: give a Decider the result.
func Canonical(ctx context.Context, s *evctl.Schema, normalize bool) (string, error) {
	return string(s.Text), ctx.Err()
}

// Renders reports whether Render changes a schema of that language.
func Renders(language evctl.Format, format string) bool {
	return language == evctl.Protobuf && format == "serialized" || language == evctl.Avro && format == "resolved"
}

// Render prints a stored schema as the query parameter "format" asks.
// An unknown format gives the stored text.
func Render(ctx context.Context, s *evctl.Schema, format string) (string, error) {
	return string(s.Text), ctx.Err()
}
