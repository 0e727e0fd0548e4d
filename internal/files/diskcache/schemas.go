package diskcache

import (
	"maps"
	"slices"

	"github.com/evctl/evctl"
)

// KeyOfSchemas hashes a question with the names and texts of the schemas that it
// is about, and of all that they refer to.
func KeyOfSchemas(question string, schemas ...*evctl.Schema) Key {
	parts := [][]byte{[]byte(question)}
	for _, s := range schemas {
		parts = appendSchema(parts, s)
	}
	return KeyOf(parts...)
}

func appendSchema(parts [][]byte, s *evctl.Schema) [][]byte {
	parts = append(parts, []byte(s.Format), []byte(s.SchemaRef.String()), []byte(s.File), []byte(s.Message), s.Text)
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		parts = append(parts, []byte("ref"), []byte(name))
		parts = appendSchema(parts, s.Refs[name])
	}
	for _, name := range s.Opaque {
		parts = append(parts, []byte("opaque"), []byte(name))
	}
	return append(parts, []byte("end"))
}
