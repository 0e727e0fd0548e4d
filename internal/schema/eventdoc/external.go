package eventdoc

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// isExternal reports whether a gap, which may be nil, is a URL outside the repository. An extracted
// schema keeps such a URL, and package resolve decides whether it is an opaque type.
func (g *Gap) isExternal() bool { return g != nil && g.url != nil }

// submoduleGap returns the external gap of a $ref into a submodule whose files are absent.
func (n *node) submoduleGap(absent *discover.SubmoduleError) *Gap {
	gap := n.gap(absent.Remedy(), "%q: %v", n.text, absent)
	gap.url = new(*n)
	gap.url.text = (&evctl.Schema{File: absent.File}).BaseURI()
	if _, pointer, found := strings.Cut(n.text, "#"); found {
		gap.url.text += "#" + pointer
	}
	return gap
}

// asName returns the URL of an external gap as a string, which in Avro names a type.
func (g *Gap) asName() *node { return &node{kind: jsondoc.String, text: g.url.text, at: g.url.at} }

// asSchema returns a JSON Schema that refers to the URL of an external gap.
func (g *Gap) asSchema() *node { return objectWith("$ref", g.url) }

// asTrait returns a stand-in for the trait at the URL of an external gap. The URL is one optional
// header, so that the message's own headers are still compared.
func (g *Gap) asTrait(index int) *node {
	header := objectWith(fmt.Sprintf("(external trait %d)", index), g.asSchema())
	headers := objectWith("properties", header)
	headers.children = append(headers.children, &node{kind: jsondoc.String, key: "type", text: "object", at: g.url.at, source: g.url.source})
	return objectWith("headers", headers)
}

func objectWith(key string, value *node) *node {
	member := *value
	member.key = key
	return &node{kind: jsondoc.Object, at: value.at, source: value.source, children: []*node{&member}}
}
