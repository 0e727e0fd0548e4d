// Package hamba has hamba/avro give a second opinion on a schema. The library is archived, so it
// decodes no event, and no package that a producer links may import this package.
package hamba

import (
	"fmt"
	"unicode"

	"github.com/hamba/avro/v2"

	model "github.com/evctl/evctl/internal/schema/avro"
)

// Check has hamba/avro parse the schema's canonical form, with all types
// of a protocol. Its errors have no position, so whatever has one is checked by
// [model.Parse]. Call Check for schemas that are not published yet.
//
// The original text is not used: hamba refuses defaults that the specification
// allows, and does not read references. The cache is private, because hamba's
// global cache would resolve names of other files.
func Check(s *model.Schema) error {
	roots := []*model.Type{s.Root}
	if s.Protocol != nil {
		roots = append(roots, &model.Type{Kind: model.Union, Branches: s.Protocol.Types})
	}
	for _, root := range roots {
		// hamba moves a nested type without a namespace into the enclosing one.
		text := root.Canonical("null_namespace")
		if _, err := avro.ParseBytesWithCache(asciiNames(text), "", &avro.SchemaCache{}); err != nil {
			return &model.Error{Place: s.Root.Place, Message: err.Error()}
		}
	}
	return nil
}

// asciiNames spells the names of a canonical form in ASCII, since hamba refuses other letters.
func asciiNames(text []byte) []byte {
	out := make([]byte, 0, len(text))
	for _, r := range string(text) {
		if r > unicode.MaxASCII {
			out = fmt.Appendf(out, "_u%06X", r)
		} else {
			out = append(out, byte(r))
		}
	}
	return out
}
