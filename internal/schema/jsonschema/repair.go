package jsonschema

import (
	"encoding/json"
	"maps"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// repair fixes metaschema violations that leave no doubt about what a schema allows.
// The engine compares such schemas, but the libraries refuse to compile them,
// which would leave their witnesses unverified.
func (z *normalizer) repair(p *place, members map[string]any) {
	for _, m := range p.node.Members {
		switch v := m.Value; {
		case hasNoEffect(p, m) && !z.isReferenced(p.doc, p.pointer+"/"+jsondoc.EscapePointer(m.Name)):
			delete(members, m.Name)
		case m.Name == "enum" || m.Name == "required" || m.Name == "type":
			members[m.Name] = z.distinct(v)
		case (m.Name == "dependencies" || m.Name == "dependentRequired") && v.Kind == jsondoc.Object:
			entries := members[m.Name].(map[string]any)
			for _, entry := range v.Members {
				switch list := entry.Value; {
				case isEmptyList(list):
					delete(entries, entry.Name)
				case list.Kind == jsondoc.Array:
					entries[entry.Name] = z.distinct(list)
				case list.Kind == jsondoc.String: // draft 3
					entries[entry.Name] = []any{list.Text}
				}
			}
		case (m.Name == "definitions" || m.Name == "$defs") && v.Kind == jsondoc.Object && z.bundle.places[v] == nil:
			maps.DeleteFunc(members[m.Name].(map[string]any), func(name string, _ any) bool {
				return !z.isReferenced(p.doc, p.pointer+"/"+m.Name+"/"+jsondoc.EscapePointer(name))
			})
		case m.Name == "items" && isEmptyList(v):
			delete(members, m.Name)
			if rest := p.node.Get("additionalItems"); rest != nil {
				members[m.Name] = z.value(rest)
			}
		}
	}
	z.repairBound(p, members, "minimum", "exclusiveMinimum")
	z.repairBound(p, members, "maximum", "exclusiveMaximum")
}

// repairBound rewrites an exclusive bound that has the form of another draft: a
// flag beside the bound in draft 4, and a number since.
func (z *normalizer) repairBound(p *place, members map[string]any, bound, exclusive string) {
	switch v := members[exclusive].(type) {
	case json.Number:
		if p.doc.dialect == Draft4 {
			delete(members, exclusive)
			z.require(p, members, exclusive, map[string]any{bound: v, exclusive: true})
		}
	case bool:
		if !v || members[bound] == nil {
			delete(members, exclusive)
		} else if p.doc.dialect > Draft4 {
			members[exclusive] = members[bound]
		}
	}
}

// boolean returns a boolean value, or a boolean schema as an object, which is
// the only form that draft 4 allows everywhere.
func (z *normalizer) boolean(n *jsondoc.Node) any {
	switch p := z.bundle.places[n]; {
	case !z.bundle.tolerant || p == nil || p.doc.dialect > Draft4:
		return n.Bool
	case n.Bool:
		return map[string]any{}
	}
	return map[string]any{"not": map[string]any{}}
}

// hasNoEffect reports whether a keyword of p constrains nothing, and may be malformed.
func hasNoEffect(p *place, m jsondoc.Member) bool {
	if p.doc.dialect < Draft2019 && hasRef(p.node) && m.Name != "$ref" && m.Name != "$schema" {
		return true
	}
	switch v := m.Value; m.Name {
	case "title", "description", "$comment", "default", "examples", "readOnly", "writeOnly", "deprecated":
		return true
	case "$anchor":
		return !quickCheck{}.names(m.Name, v.Text)
	case "$recursiveAnchor":
		return p.doc.dialect != Draft2019
	case "$schema", "format":
		return v.Kind != jsondoc.String
	case "definitions", "$defs":
		return v.Kind != jsondoc.Object
	case "required":
		return v.Kind == jsondoc.Bool || isEmptyList(v) // the boolean is of draft 3
	case "allOf", "prefixItems":
		return isEmptyList(v)
	case "additionalItems":
		items := p.node.Get("items")
		return items == nil || len(items.Items) == 0
	case "minContains", "maxContains":
		return p.node.Get("contains") == nil
	case "$id", "id":
		return v.Kind != jsondoc.String || strings.HasPrefix(v.Text, "#") || !isAddress(v.Text)
	}
	return false
}

func isEmptyList(n *jsondoc.Node) bool { return n.Kind == jsondoc.Array && len(n.Items) == 0 }

// isAddress reports whether the libraries accept a text as a URI reference.
func isAddress(text string) bool {
	_, err := url.Parse(text)
	return err == nil && !strings.Contains(text, `\`)
}

// needsPointer reports whether a reference must be rewritten as a JSON pointer:
// it is malformed, or names an anchor, which repair may remove.
func needsPointer(ref string) bool {
	_, fragment, _ := strings.Cut(ref, "#")
	return !isAddress(ref) || fragment != "" && fragment[0] != '/'
}

// distinct returns a list without repeated items, and any other value unchanged.
func (z *normalizer) distinct(n *jsondoc.Node) any {
	list, seen := *n, map[string]bool{}
	list.Items = slices.DeleteFunc(slices.Clone(n.Items), func(item *jsondoc.Node) bool {
		key := equalityKey(item)
		repeated := seen[key]
		seen[key] = true
		return repeated
	})
	return z.value(&list)
}

// equalityKey is the same for equal JSON values, such as 1 and 1.0.
func equalityKey(n *jsondoc.Node) string {
	var parts []string
	for _, m := range n.Members {
		parts = append(parts, strconv.Quote(m.Name)+":"+equalityKey(m.Value))
	}
	slices.Sort(parts)
	for _, item := range n.Items {
		parts = append(parts, equalityKey(item))
	}
	switch {
	case len(parts) > 0:
		return n.Kind.String() + "(" + strings.Join(parts, ",") + ")"
	case n.Kind == jsondoc.Number:
		number, _ := new(big.Rat).SetString(n.Text)
		return number.RatString()
	}
	return string(n.Canonical())
}

// A docPointer is a JSON pointer into one document of a bundle.
type docPointer struct {
	doc     *document
	pointer string
}

// isReferenced reports whether a reference may lead to the value at the pointer,
// or into that value.
func (z *normalizer) isReferenced(doc *document, pointer string) bool {
	if z.referenced == nil {
		z.referenced = map[docPointer]bool{}
		for _, p := range z.bundle.order {
			var targets []*place
			if p.node.Get("$dynamicAnchor") != nil || p.node.Get("$recursiveAnchor") != nil {
				targets = append(targets, p)
			}
			for _, ref := range p.refs() {
				targets = append(targets, z.bundle.resolve(p, ref.raw))
			}
			for _, target := range targets {
				if target == nil {
					continue
				}
				for at := target.pointer; at != ""; at = parent(at) {
					z.referenced[docPointer{target.doc, at}] = true
				}
			}
		}
	}
	return z.referenced[docPointer{doc, pointer}]
}
