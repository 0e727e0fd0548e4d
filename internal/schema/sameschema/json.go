package sameschema

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// jsonParts returns the document and each document that it reaches. A reference is
// replaced by the number of its target, in the order of first use.
func jsonParts(s *evctl.Schema) ([][]byte, error) {
	type visit struct {
		document *evctl.Schema
		base     string
	}
	queue := []visit{{s, s.BaseURI()}}
	numbers := map[string]int{s.File: 0}
	var parts [][]byte
	for i := 0; i < len(queue); i++ {
		doc, err := jsondoc.Parse(queue[i].document.File, queue[i].document.Text)
		if err != nil {
			return nil, err
		}
		for _, ref := range sortedRefs(doc, queue[i].base) {
			address, fragment, _ := strings.Cut(ref.Raw, "#")
			target := cmp.Or(s.Refs[ref.URI], s.Refs[address])
			if ref.URI == s.BaseURI() {
				target = s
			}
			node, ok := doc.Root.At(ref.Pointer)
			if target == nil || !ok {
				continue
			}
			if _, seen := numbers[target.File]; !seen {
				numbers[target.File] = len(queue)
				base := target.BaseURI()
				if u, err := url.Parse(ref.URI); err == nil && u.IsAbs() && s.Refs[ref.URI] != nil {
					base = ref.URI
				}
				queue = append(queue, visit{target, base})
			}
			node.Text = fmt.Sprintf("\x00%d#%s", numbers[target.File], fragment)
		}
		parts = append(parts, respell(doc.Root).Canonical())
	}
	return parts, nil
}

// sortedRefs lists references in an order that does not depend on the order of members.
func sortedRefs(doc *jsondoc.Document, base string) []jsonschema.Ref {
	refs := jsonschema.Refs(doc, base)
	slices.SortFunc(refs, func(a, b jsonschema.Ref) int { return strings.Compare(a.Pointer, b.Pointer) })
	return refs
}
