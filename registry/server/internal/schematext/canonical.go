package schematext

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Canonical validates the result of [AsSent] and prints it. Texts that differ in white space
// have one result; with normalize, so have texts that differ in an order without meaning.
// Stores hold digests of the result, so it must not change between releases.
//
// Avro and JSON Schema are stored in this form, as by Confluent. Protobuf is not: the print
// has no comments, and Java counts other message indexes in it.
func Canonical(ctx context.Context, s *evctl.Schema, normalize bool) (string, error) {
	if s.Format == evctl.Protobuf {
		return canonicalProtobuf(ctx, s, normalize)
	}
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return "", invalidError{err}
	}
	if s.Format == evctl.Avro {
		return canonicalAvro(s, doc.Root, normalize)
	}
	if err := checkJSON(s, doc); err != nil {
		return "", err
	}
	if normalize {
		return string(doc.Root.Canonical()), nil
	}
	return string(guid.Print(s.Format, doc.Root)), nil
}

func checkJSON(s *evctl.Schema, doc *jsondoc.Document) error {
	faults, err := jsonschema.ValidateSchema(doc, evctl.Semantics{})
	if err != nil {
		return invalidError{err}
	}
	if len(faults) > 0 {
		return invalid("%s: %s", faults[0].Position, faults[0].Message)
	}
	if broken := jsonschema.BrokenRefs(s, evctl.Semantics{}); len(broken) > 0 {
		return invalid("%s: %q is neither in the schema nor in its references", broken[0].Position, broken[0].Ref)
	}
	return nil
}

// Renders reports whether Render changes a schema of that language.
func Renders(language evctl.Format, format string) bool {
	return language == evctl.Protobuf && format == "serialized" || language == evctl.Avro && format == "resolved"
}

// Render prints a stored schema as the query parameter "format" asks.
// An unknown format gives the stored text.
func Render(ctx context.Context, s *evctl.Schema, format string) (string, error) {
	switch {
	case !Renders(s.Format, format):
		return string(s.Text), nil
	case s.Format == evctl.Avro:
		return resolvedAvro(s)
	}
	return serialized(ctx, s)
}
