package service

import "slices"

// Paths is a list that a contract may write as a single path.
type Paths []string

// UnmarshalText reads a single path.
func (p *Paths) UnmarshalText(text []byte) error {
	if *p = nil; len(text) > 0 {
		*p = Paths{string(text)}
	}
	return nil
}

// APIs returns the OpenAPI documents: Documents, or else OpenAPI.
func (s Spec) APIs() []string {
	if len(s.Documents) == 0 && s.OpenAPI != "" {
		return []string{s.OpenAPI}
	}
	return s.Documents
}

// checkDocuments refuses an address in a list, because it would leave the files beside it unchecked.
func (c *Contract) checkDocuments() error {
	for i, name := range c.Spec.Documents {
		switch at := []any{"spec", "openapi", i}; {
		case name == "":
			return c.errorAt(at, "this entry of openapi is empty; want the path of a document")
		case len(c.Spec.Documents) > 1 && isAddress(name):
			return c.errorAt(at, "%s is a URL, and a list of documents takes only files; save the document and name its file", name)
		case slices.Index(c.Spec.Documents, name) < i:
			return c.errorAt(at, "%s is listed twice", name)
		}
	}
	return nil
}
