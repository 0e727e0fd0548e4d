package schematext

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Fields returns the names of a schema's outermost fields: those of an Avro record, of
// each top-level Protobuf message, or a JSON Schema's properties.
func Fields(ctx context.Context, s *evctl.Schema) (names []string, _ error) {
	if s.Format == evctl.Protobuf {
		file, err := protobuf.Compile(ctx, s)
		if err != nil {
			return nil, err
		}
		for i := range file.Messages().Len() {
			fields := file.Messages().Get(i).Fields()
			for j := range fields.Len() {
				names = append(names, string(fields.Get(j).Name()))
			}
		}
		return names, nil
	}
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return nil, invalidError{err}
	}
	if s.Format == evctl.Avro {
		for _, field := range doc.Root.ItemsOf("fields") {
			names = append(names, field.TextOf("name"))
		}
	} else if properties := doc.Root.Get("properties"); properties != nil {
		for _, m := range properties.Members {
			names = append(names, m.Name)
		}
	}
	return names, nil
}
