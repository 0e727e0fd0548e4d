package registry

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

// Canonical returns a schema's text without what never matters: for JSON the
// spacing and the order of names, for Avro also the ways to write one name or
// primitive type, for Protobuf spacing and comments. Descriptions and other
// annotations stay. A text that does not parse stands for itself, line ends
// aside. Lock files hold digests of the result, so it is the same in every release.
func Canonical(format evctl.Format, text []byte) []byte {
	return sameschema.LockedText(format, text)
}

// Same reports whether two schemas differ only in what never matters. Unlike [Canonical],
// it tells apart the namespaces of an Avro type with a name such as error or map.
func Same(a, b *evctl.Schema) bool {
	return sameschema.SameText(a, b)
}
