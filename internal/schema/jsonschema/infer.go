package jsonschema

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// infer returns the dialect of a document for which none was chosen. It depends
// on that document and its root alone, so a version has the same dialect in every
// comparison and in the validator.
func infer(doc *jsondoc.Document, root Dialect) Dialect {
	d := cmp.Or(root, Draft7)
	newest, needsNewer, booleanBound := Draft2020, false, false
	Walk(doc, Draft2019, func(n *jsondoc.Node) { // descends into tuples and beside $ref
		for _, m := range n.Members {
			needsNewer = needsNewer || firstDraft(doc, n, m) > max(d, Draft7)
			newest = min(newest, lastDraft(m))
		}
		booleanBound = booleanBound || hasBooleanBound(n)
	})
	switch {
	case booleanBound && root == 0:
		return Draft4
	case needsNewer:
		return newest
	}
	return min(d, newest)
}

// An IgnoredKeyword has no effect in a document's draft, and has one in a later draft.
type IgnoredKeyword struct {
	jsondoc.Member
	Since     Dialect
	SinceURI  string // the $schema of that draft
	BesideRef bool   // it is ignored only because of a $ref in the same schema
}

// IgnoredKeywords returns them for a document that is read as d.
func IgnoredKeywords(doc *jsondoc.Document, d Dialect) []IgnoredKeyword {
	var ignored []IgnoredKeyword
	if d == Draft2020 {
		return nil
	}
	Walk(doc, d, func(n *jsondoc.Node) {
		for _, m := range n.Members {
			if since := firstDraft(doc, n, m); since > d {
				ignored = append(ignored, IgnoredKeyword{m, since, since.uri(), introduced(m.Name) <= d})
			}
		}
	})
	return ignored
}

// firstDraft returns the first draft in which a member of a schema has an effect,
// or 0. A constraint beside $ref counts only in a document with $defs: draft 7
// schemas often have such constraints and rely on their being ignored.
func firstDraft(doc *jsondoc.Document, schema *jsondoc.Node, m jsondoc.Member) Dialect {
	since := introduced(m.Name)
	if since < Draft2019 && hasRef(schema) && doc.Root.Get("$defs") != nil && ConstrainsBesideRef(m) {
		return Draft2019
	}
	return since
}

// ConstrainsBesideRef reports whether a member of a schema with $ref constrains the value in a draft that reads it.
func ConstrainsBesideRef(m jsondoc.Member) bool {
	_, constrains := classify(m)
	return constrains && m.Name != "$ref" && m.Name != "$defs" && m.Name != "definitions"
}

// introduced returns the draft that added a keyword; 0 for those of draft 4,
// annotations and unknown names.
func introduced(keyword string) Dialect {
	switch keyword {
	case "contains", "propertyNames":
		return Draft6
	case "if":
		return Draft7
	case "dependentRequired", "dependentSchemas", "unevaluatedProperties", "unevaluatedItems", "minContains", "maxContains", "$anchor", "$recursiveRef":
		return Draft2019
	case "prefixItems", "$dynamicRef", "$dynamicAnchor":
		return Draft2020
	}
	return 0
}

// lastDraft returns the newest draft that allows a member of a schema.
func lastDraft(m jsondoc.Member) Dialect {
	switch {
	case m.Name == "$id" && strings.Contains(strings.TrimSuffix(m.Value.Text, "#"), "#"):
		return Draft7
	case m.Name == "items" && m.Value.Kind == jsondoc.Array, m.Name == "$recursiveRef":
		return Draft2019
	}
	return Draft2020
}
