//go:build evctl_json_only

package embedded

import (
	"bytes"
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// linkedParsers find no references in Avro and Protobuf, which this build cannot compile.
type linkedParsers struct{}

func (linkedParsers) UnknownAvroType(*evctl.Schema) (resolve.Reference, bool) {
	return resolve.Reference{}, false
}

func (linkedParsers) UnknownProtoTypes(context.Context, *evctl.Schema) []resolve.UnknownType {
	return nil
}

func (linkedParsers) DeclaredAvroTypes(*evctl.Schema) []string { return nil }
func (linkedParsers) Imports(*evctl.Schema) []string           { return nil }
func (linkedParsers) BundlesProto(string) bool                 { return false }
func (linkedParsers) ResolvesProto(string) bool                { return false }

func (linkedParsers) SameText(a, b *evctl.Schema) bool {
	first, firstErr := jsondoc.Parse(a.File, a.Text)
	second, secondErr := jsondoc.Parse(b.File, b.Text)
	if firstErr != nil || secondErr != nil {
		return bytes.Equal(a.Text, b.Text)
	}
	return bytes.Equal(first.Root.Canonical(), second.Root.Canonical())
}
