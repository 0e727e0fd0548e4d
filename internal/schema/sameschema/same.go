// Package sameschema tells whether two schemas are one version, whoever printed them.
//
// Registries and serializers print a schema anew, and name its references in their own
// way. [Key] ignores both, and covers the content of everything that the schema uses.
// The order of members, the place of a oneof and the spelling of a number do not count.
// Annotations that a registry stores, such as descriptions and options, count.
package sameschema

import (
	"bytes"
	"context"
	"crypto/sha256"
	"maps"

	"github.com/evctl/evctl"
)

// A Digest identifies the meaning of a schema. It may change between releases, so it
// is never stored.
type Digest [sha256.Size]byte

// Same reports whether two schemas have one meaning. To compare many, use [Key].
func Same(ctx context.Context, a, b *evctl.Schema) bool {
	if a.Format != b.Format {
		return false
	}
	return len(a.Refs)+len(b.Refs) == 0 && a.Message == b.Message && bytes.Equal(a.Text, b.Text) || Key(ctx, a) == Key(ctx, b)
}

// Key returns the digest of a schema and its references. A text that does not
// parse stands for itself, line ends aside.
func Key(ctx context.Context, s *evctl.Schema) Digest {
	var parts [][]byte
	var err error
	switch s.Format {
	case evctl.Avro:
		parts, err = avroParts(s)
	case evctl.Protobuf:
		parts, err = protobufParts(ctx, s)
	default:
		parts, err = jsonParts(s)
	}
	if err != nil {
		parts = [][]byte{bytes.ReplaceAll(s.Text, []byte("\r\n"), []byte("\n"))}
	}
	all := []byte(s.Format)
	for _, part := range parts {
		sum := sha256.Sum256(part)
		all = append(all, sum[:]...)
	}
	return sha256.Sum256(all)
}

// Completed returns a copy of a schema with opaque types that takes the missing references from
// a registered schema, if the two are then the same. Otherwise it returns nil.
func Completed(ctx context.Context, local, registered *evctl.Schema) *evctl.Schema {
	if len(local.Opaque) == 0 {
		return nil
	}
	whole := *local
	whole.Opaque, whole.Refs = nil, map[string]*evctl.Schema{}
	maps.Copy(whole.Refs, registered.Refs)
	maps.Copy(whole.Refs, local.Refs)
	if !Same(ctx, &whole, registered) {
		return nil
	}
	return &whole
}
