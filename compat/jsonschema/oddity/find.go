package oddity

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Find returns findings in the order of the text, without the file's name.
func Find(doc *jsondoc.Document, d jsonschema.Dialect) []evctl.Finding {
	return slices.Concat(misspelt(doc, d), undeclared(doc, d), ignored(doc, d))
}
