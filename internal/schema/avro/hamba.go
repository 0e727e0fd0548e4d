package avro

import (
	"fmt"
	"unicode"

	"github.com/hamba/avro/v2"
)

// SecondOpinion has hamba/avro parse the schema's canonical form, with all types
// of a protocol. Its errors have no position, so whatever has one is checked by
// Parse. Call it for schemas that are not published yet.
//
// The original text is not used: hamba refuses defaults that the specification
// allows, and does not read references. The cache is private, because hamba's
// global cache would resolve names of other files.
func (s *Schema) SecondOpinion() error {
	roots := []*Type{s.Root}
	if s.Protocol != nil {
		roots = append(roots, &Type{Kind: Union, Branches: s.Protocol.Types})
	}
	for _, root := range roots {
		// hamba moves a nested type without a namespace into the enclosing one.
		c := canonical{declared: map[*Type]bool{}, nullNamespace: "null_namespace"}
		c.write(root)
		if _, err := avro.ParseBytesWithCache(asciiNames(c.text), "", &avro.SchemaCache{}); err != nil {
			return &Error{Place: s.Root.Place, Message: err.Error()}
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
