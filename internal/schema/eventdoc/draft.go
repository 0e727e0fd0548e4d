package eventdoc

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// inheritDraft gives each value the nearest $schema at or above it.
func (n *node) inheritDraft(draft *node) {
	if own := n.get("$schema"); own.is(jsondoc.String) {
		draft = own
	}
	n.draft = draft
	for _, child := range n.children {
		child.inheritDraft(draft)
	}
}

// isAfter7 reports whether a $schema names a draft after 7. draft may be nil.
func isAfter7(draft *node) bool {
	return strings.Contains(draft.scalar(), "/draft/20") || strings.Contains(draft.scalar(), "json-schema.org/schema")
}

// keepMeaning adjusts the copy of a schema of a draft after 7, since the copy has one draft for
// all its parts. A $ref beside other keywords moves into allOf, where no draft ignores these.
// Without $schema, $defs at the top of the file tells such a draft, as it does for a schema file.
func (x *extraction) keepMeaning(n, out *node) {
	if !isAfter7(n.draft) && (n.draft != nil || n.source.root.get("$defs") == nil) {
		return
	}
	for _, keyword := range []string{"dependentRequired", "dependentSchemas", "unevaluatedProperties", "unevaluatedItems", "minContains", "maxContains", "prefixItems"} {
		if out.get(keyword) != nil && x.draft == nil {
			x.draft = n.draft
		}
	}
	ref, all := out.get("$ref"), out.get("allOf")
	if ref == nil || len(out.children) == 1 || isAfter7(x.root.get("$schema")) {
		return
	}
	out.children = slices.DeleteFunc(out.children, func(m *node) bool { return m == ref })
	if all == nil {
		all = &node{kind: jsondoc.Array, key: "allOf", at: ref.at}
		out.children = append(out.children, all)
	}
	all.children = append(all.children, &node{kind: jsondoc.Object, at: ref.at, children: []*node{ref}})
}

// declareDraft gives the copy the draft that the keywords of a part need.
func (x *extraction) declareDraft(root *node) {
	switch own := root.get("$schema"); {
	case x.draft == nil || isAfter7(own):
	case own == nil:
		root.children = append(root.children, x.draft)
	default:
		x.fail(x.draft.gap("use one $schema for the whole payload", "a schema of %s refers to keywords of %s", own.text, x.draft.text))
	}
}
