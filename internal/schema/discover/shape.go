package discover

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// isSchema reports whether a value that does not call itself a JSON Schema has the shape
// of one. Data also has members named type, properties or definitions, so their values
// must be schemas. Unless it is an object's schema, at most half of its keys may be its own.
func isSchema(n *jsondoc.Node) bool {
	if n == nil || n.Kind != jsondoc.Object || n.Get("type") != nil && !hasType(n) {
		return false
	}
	properties := tallyOf(valuesOf(n.Get("properties")))
	if hasType(n) && properties.schemas > properties.others {
		return true
	}
	foreign := countForeign(n, isKeyword)
	if foreign*2 > len(n.Members) {
		return false
	}
	parts := tallyOf(slices.Concat(valuesOf(n.Get("$defs")), valuesOf(n.Get("definitions")), n.ItemsOf("oneOf"), n.ItemsOf("anyOf"), n.ItemsOf("allOf")))
	return parts.schemas > parts.others ||
		properties.schemas > properties.others && (len(n.Members)-foreign > 1 || !isIndexMapping(n)) ||
		hasType(n) && (isSubschema(n.Get("items")) || isSubschema(n.Get("additionalProperties"))) ||
		hasType(n) && foreign == 0 && (len(n.ItemsOf("enum")) > 0 || len(valuesOf(n.Get("properties"))) > properties.others*2)
}

// isIndexMapping reports whether a value's properties could be a mapping of Elasticsearch,
// which shares some names of types with JSON Schema.
func isIndexMapping(n *jsondoc.Node) bool {
	return !slices.ContainsFunc(valuesOf(n.Get("properties")), func(p *jsondoc.Node) bool {
		if p.Get("properties") != nil {
			return !isIndexMapping(p)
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
	return strings.HasPrefix(key, "$") || strings.HasPrefix(key, "x-") || strings.HasPrefix(key, "meta:")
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
