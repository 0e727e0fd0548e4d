package delta

import (
	"maps"
	"slices"
	"strings"
)

// Declared reports, for each step of a path into an event, whether a JSON Schema has that name there.
// An item and the key of a map have none. In a union, one branch with the name is enough.
func (g *Graph) Declared(path []string) []bool {
	declared := make([]bool, len(path))
	at := g.events()
	for i, name := range path {
		var named, unnamed []*node
		for _, schema := range inPlace(at) {
			if member := schema.children[name]; member != nil && member.isMember {
				declared[i] = true
				named = append(named, member.under("schema")...)
			}
			unnamed = append(unnamed, schema.under("additionalProperties", "unevaluatedProperties", "items", "additionalItems")...)
			unnamed = append(unnamed, schema.listedUnder("patternProperties", "prefixItems")...)
		}
		at = unnamed
		if declared[i] {
			at = named
		}
	}
	return declared
}

// HasMember reports whether a schema has a member of the name anywhere.
func (g *Graph) HasMember(name string) bool {
	for _, n := range g.byName {
		if n.label == name {
			return true
		}
	}
	return false
}

// events returns the top level of a JSON Schema, and the definitions that nothing refers to.
func (g *Graph) events() (schemas []*node) {
	for label, schema := range g.root.children {
		isDefinition := strings.HasPrefix(label, "/")
		if !isDefinition || len(schema.parents) == 1 {
			schemas = append(schemas, schema)
		}
	}
	return schemas
}

// inPlace returns the schemas, and all that they may apply to the same value.
func inPlace(queue []*node) (all []*node) {
	for seen := map[*node]bool{}; len(queue) > 0; queue = queue[1:] {
		if n := queue[0]; !seen[n] {
			seen[n] = true
			all = append(all, n)
			queue = append(queue, n.under("$ref", "then", "else")...)
			queue = append(queue, n.listedUnder("allOf", "anyOf", "oneOf", "dependentSchemas", "dependencies")...)
		}
	}
	return all
}

// under returns the values of those keywords that a schema has.
func (n *node) under(keywords ...string) (values []*node) {
	for _, keyword := range keywords {
		if value := n.children[keywordLabel(keyword)]; value != nil {
			values = append(values, value)
		}
	}
	return values
}

// listedUnder is under for keywords that hold several schemas, in any order.
func (n *node) listedUnder(keywords ...string) (schemas []*node) {
	for _, list := range n.under(keywords...) {
		schemas = slices.AppendSeq(schemas, maps.Values(list.children))
	}
	return schemas
}
