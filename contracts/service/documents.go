package service

import (
	"slices"

	"github.com/evctl/evctl/internal/text/password"
)

// Paths is a list that a contract may write as a single path.
type Paths []string

// UnmarshalText reads a single path.
func (p *Paths) UnmarshalText(text []byte) error {
	if *p = nil; len(text) > 0 {
		*p = Paths{string(text)}
	}
	return nil
}

// APIs returns the OpenAPI documents: Documents, or else OpenAPI. A URL lacks its userinfo and query, so it is fit for a message.
func (s Spec) APIs() []string {
	names := slices.Clone(s.Documents)
	if len(names) == 0 && s.OpenAPI != "" {
		names = Paths{s.OpenAPI}
	}
	for i, name := range names {
		names[i] = password.Bare(name)
	}
	return names
}

// checkDocuments refuses an address in a list, because it would leave the files beside it unchecked.
func (c *Contract) checkDocuments() error {
	names := c.Spec.APIs()
	for i, name := range names {
		switch at := []any{"spec", "openapi", i}; {
		case name == "":
			return c.errorAt(at, "this entry of openapi is empty; want the path of a document")
		case len(names) > 1 && isAddress(name):
			return c.errorAt(at, "%s is a URL, and a list of documents takes only files; save the document and name its file", name)
		case slices.Index(names, name) < i:
			return c.errorAt(at, "%s is listed twice", name)
		}
	}
	return nil
}
