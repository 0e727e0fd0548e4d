package discover

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// isSchema reports whether a value that does not call itself a JSON Schema has the shape
// of one. Data also has members named type, properties or definitions, so their values
// must be schemas, and only an object's schema may have keys of its own.
func isSchema(n *jsondoc.Node) bool {
	if n == nil || n.Kind != jsondoc.Object || n.Get("type") != nil && !hasType(n) {
		return false
	}
	properties := tallyOf(valuesOf(n.Get("properties")))
	if hasType(n) && properties.schemas > properties.others {
		return true
	}
	if countForeign(n, isKeyword) > 0 {
		return false
	}
	parts := tallyOf(slices.Concat(valuesOf(n.Get("$defs")), valuesOf(n.Get("definitions")), n.ItemsOf("oneOf"), n.ItemsOf("anyOf"), n.ItemsOf("allOf")))
	return parts.schemas > parts.others ||
		properties.schemas > properties.others && !isIndexMapping(n) ||
		hasType(n) && (len(n.ItemsOf("enum")) > 0 || isSubschema(n.Get("items")) || isSubschema(n.Get("additionalProperties"))) ||
		hasType(n) && len(valuesOf(n.Get("properties"))) > properties.others*2
}

// isIndexMapping reports whether a value could be a mapping of Elasticsearch, which has
// only properties, and shares some names of types with JSON Schema.
func isIndexMapping(n *jsondoc.Node) bool {
	return len(n.Members) == 1 && !slices.ContainsFunc(valuesOf(n.Get("properties")), func(p *jsondoc.Node) bool {
		if p.Get("properties") != nil {
			return !isIndexMapping(&jsondoc.Node{Members: []jsondoc.Member{*p.Member("properties")}})
		}
		return isSubschema(p) && !slices.Contains([]string{"integer", "boolean", "object"}, p.TextOf("type"))
	})
}

// A tally counts the values that are schemas, and those that cannot be. An empty schema counts for neither.
type tally struct{ schemas, others int }

func tallyOf(values []*jsondoc.Node) (t tally) {
	for _, n := range values {
		switch {
		case isSubschema(n):
			t.schemas++
		case n.Kind != jsondoc.Bool && (n.Kind != jsondoc.Object || n.Get("type") != nil || countForeign(n, isKeyword) > 0):
			t.others++
		}
	}
	return t
}

// isSubschema reports whether a value says what a part of an event is.
func isSubschema(n *jsondoc.Node) bool {
	if n.Get("type") != nil {
		return hasType(n)
	}
	inner := tallyOf(slices.Concat(valuesOf(n.Get("properties")), n.ItemsOf("oneOf"), n.ItemsOf("anyOf"), n.ItemsOf("allOf")))
	return n.TextOf("$ref") != "" || n.Get("const") != nil || len(n.ItemsOf("enum")) > 0 || inner.schemas > inner.others
}

func hasType(n *jsondoc.Node) bool {
	isName := func(t *jsondoc.Node) bool {
		return t != nil && slices.Contains([]string{"object", "array", "string", "number", "integer", "boolean", "null"}, t.Text)
	}
	return isName(n.Get("type")) || slices.ContainsFunc(n.ItemsOf("type"), isName)
}

// isKeyword reports whether a key is usual at the top of a JSON Schema.
func isKeyword(key string) bool {
	switch key {
	case "type", "properties", "required", "additionalProperties", "patternProperties", "unevaluatedProperties", "propertyNames",
		"minProperties", "maxProperties", "dependencies", "dependentRequired", "dependentSchemas", "definitions",
		"items", "prefixItems", "additionalItems", "minItems", "maxItems", "uniqueItems", "contains",
		"oneOf", "anyOf", "allOf", "not", "if", "then", "else", "enum", "const", "format", "pattern", "discriminator", "nullable",
		"id", "title", "description", "default", "example", "examples", "deprecated", "readOnly", "writeOnly", "name", "version":
		return true
	}
	return strings.HasPrefix(key, "$") || strings.HasPrefix(key, "x-")
}

func countForeign(n *jsondoc.Node, known func(key string) bool) (count int) {
	for _, m := range n.Members {
		if !known(m.Name) {
			count++
		}
	}
	return count
}

func membersOf(n *jsondoc.Node) []jsondoc.Member {
	if n == nil {
		return nil
	}
	return n.Members
}

func valuesOf(n *jsondoc.Node) (values []*jsondoc.Node) {
	for _, m := range membersOf(n) {
		values = append(values, m.Value)
	}
	return values
}
