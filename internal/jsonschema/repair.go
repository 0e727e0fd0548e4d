package jsonschema

import (
	"maps"
	"math/big"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/jsondoc"
)

// repair removes metaschema violations that do not change what a schema allows.
// The engine compares such schemas, but the libraries refuse to compile them,
// which would leave their witnesses unverified.
func (z *normalizer) repair(p *place, members map[string]any) {
	for _, m := range p.node.Members {
		switch v := m.Value; {
		case hasNoEffect(p, m):
			delete(members, m.Name)
		case m.Name == "enum" || m.Name == "required" || m.Name == "type":
			members[m.Name] = z.distinct(v)
		case (m.Name == "dependencies" || m.Name == "dependentRequired") && v.Kind == jsondoc.Object:
			entries := members[m.Name].(map[string]any)
			for _, entry := range v.Members {
				if isEmptyList(entry.Value) {
					delete(entries, entry.Name)
				} else if entry.Value.Kind == jsondoc.Array {
					entries[entry.Name] = z.distinct(entry.Value)
				}
			}
		case (m.Name == "definitions" || m.Name == "$defs") && v.Kind == jsondoc.Object && z.bundle.places[v] == nil:
			maps.DeleteFunc(members[m.Name].(map[string]any), func(name string, _ any) bool {
				return !z.isReferenced(p.doc, p.pointer+"/"+m.Name+"/"+jsondoc.EscapePointer(name))
			})
		case m.Name == "items" && isEmptyList(v):
			members[m.Name] = z.emptyTuple(p)
		}
	}
}

// hasNoEffect reports whether a keyword of p is malformed and constrains nothing.
func hasNoEffect(p *place, m jsondoc.Member) bool {
	switch v := m.Value; m.Name {
	case "title", "description", "$comment", "format":
		return v.Kind != jsondoc.String
	case "readOnly", "writeOnly", "deprecated":
		return v.Kind != jsondoc.Bool
	case "examples":
		return v.Kind != jsondoc.Array
	case "required":
		return v.Kind == jsondoc.Bool || isEmptyList(v) // the boolean is of draft 3
	case "allOf", "prefixItems":
		return isEmptyList(v)
	case "exclusiveMinimum", "exclusiveMaximum":
		return v.Kind == jsondoc.Bool && (!v.Bool || p.node.Get(strings.ToLower(m.Name[len("exclusive"):])) == nil)
	case "$id", "id":
		return v.Kind != jsondoc.String && v.Kind != jsondoc.Object || !isAddress(v.Text)
	}
	return false
}

func isEmptyList(n *jsondoc.Node) bool { return n.Kind == jsondoc.Array && len(n.Items) == 0 }

// isAddress reports whether the libraries accept a text as a URI reference.
func isAddress(text string) bool {
	_, err := url.Parse(text)
	return err == nil && !strings.Contains(text, `\`)
}

// emptyTuple returns the equivalent of `items: []`, after which additionalItems
// applies to every item.
func (z *normalizer) emptyTuple(p *place) any {
	rest := p.node.Get("additionalItems")
	switch {
	case rest == nil || isTrue(rest):
		return map[string]any{}
	case rest.Kind == jsondoc.Bool: // draft 4 has no boolean schemas
		return map[string]any{"not": map[string]any{}}
	}
	return z.value(rest)
}

// distinct returns a list without repeated items, and any other value unchanged.
func (z *normalizer) distinct(n *jsondoc.Node) any {
	list, seen := *n, map[string]bool{}
	list.Items = slices.DeleteFunc(slices.Clone(n.Items), func(item *jsondoc.Node) bool {
		key := string(item.Canonical())
		if item.Kind == jsondoc.Number { // 1 and 1.0 are equal
			number, _ := new(big.Rat).SetString(key)
			key = number.RatString()
		}
		repeated := seen[key]
		seen[key] = true
		return repeated
	})
	return z.value(&list)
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
