// Package contentdigest identifies what a schema says at one place, through references and
// named types. Comments, descriptions, spacing and edits elsewhere do not change a digest.
//
// Exceptions and accepted breaks store digests, so they are part of a file format.
package contentdigest

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Length is the number of hex digits in a digest.
const Length = 24

// Sum returns the digest of a list of texts.
func Sum(texts ...string) string {
	hash := sha256.New()
	for _, text := range texts {
		fmt.Fprintf(hash, "%d:%s", len(text), text)
	}
	return hex.EncodeToString(hash.Sum(nil))[:Length]
}

// A Place is a part of a schema, as a finding names it. The zero value is the whole schema,
// and so is a place that the schema does not have.
type Place struct {
	File, Path string
	Member     string // limits an object, a record or a message to one of its fields
}

// A Schema gives the digests of its places. It is not safe for concurrent use.
type Schema struct {
	spell func(Place) []byte
	known map[Place]string
}

// Of reads a schema. If the schema is not valid, its text stands for every place.
func Of(ctx context.Context, compiler *protobuf.Compiler, s *evctl.Schema) *Schema {
	out := &Schema{known: map[Place]string{}}
	var err error
	switch s.Format {
	case evctl.Avro:
		out.spell, err = avroSpeller(s)
	case evctl.Protobuf:
		out.spell, err = protobufSpeller(ctx, compiler, s)
	default:
		var speller *jsonschema.Speller
		speller, err = jsonschema.NewSpeller(s)
		out.spell = func(p Place) []byte { return speller.Spell(p.Path, p.Member) }
	}
	if err != nil {
		texts := []string{string(s.Text)}
		for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
			texts = append(texts, string(s.Refs[name].Text))
		}
		whole := []byte(Sum(texts...))
		out.spell = func(Place) []byte { return whole }
	}
	return out
}

// At returns the digest of a place.
func (s *Schema) At(p Place) string {
	if s.known[p] == "" {
		s.known[p] = Sum(string(s.spell(p)))
	}
	return s.known[p]
}
