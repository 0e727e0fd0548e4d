// Package parsers gives package resolve the parsers of Avro and Protobuf.
package parsers

import (
	"context"
	"errors"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

// All implements resolve.Parsers for every format.
type All struct {
	Compiler *protobuf.Compiler // needed only if a resolve.Scope admits opaque types
}

func (a All) UnknownProtoTypes(ctx context.Context, s *evctl.Schema) (types []resolve.UnknownType) {
	for _, t := range a.Compiler.UnknownTypes(ctx, s) {
		types = append(types, resolve.UnknownType(t))
	}
	return types
}

func (All) UnknownAvroType(s *evctl.Schema) (resolve.Reference, bool) {
	_, err := avro.Parse(s)
	unknown, ok := errors.AsType[*avro.Error](err)
	if !ok || unknown.Unresolved == "" {
		return resolve.Reference{}, false
	}
	return resolve.Reference{Name: unknown.Unresolved, Position: unknown.Position, Pointer: unknown.Path}, true
}

func (All) DeclaredAvroTypes(s *evctl.Schema) []string { return avro.Declared(s) }

func (All) Imports(s *evctl.Schema) []string {
	if s.Format == evctl.Avro {
		return avro.Imports(s)
	}
	return protobuf.Imports(s.Text)
}

func (All) BundlesProto(name string) bool { return protobuf.Bundled(name) }

func (All) ResolvesProto(name string) bool { return protobuf.Resolves(name) }

func (All) SameText(a, b *evctl.Schema) bool { return sameschema.SameText(a, b) }
