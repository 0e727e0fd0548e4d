package jsonschema

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// NotASchema reports whether a text is a JSON document other than a JSON Schema;
// what completes "this file is …". A text that does not parse and a schema with
// errors are left to the compiler, which says where the error is.
func NotASchema(s *evctl.Schema) (what string, ok bool) {
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil || doc.Root.Kind == jsondoc.Bool {
		return "", false
	}
	root := doc.Root
	declared := root.TextOf("$schema")
	if _, known := dialectOf(declared); known || strings.Contains(declared, "json-schema.org/draft") {
		return "", false
	}
	switch {
	case root.Kind != jsondoc.Object:
		return "a JSON " + root.Kind.String(), true
	case root.TextOf("openapi") != "" || root.TextOf("swagger") != "":
		return "an OpenAPI document", true
	case root.TextOf("asyncapi") != "":
		return "an AsyncAPI document", true
	case readsAsSchema(root):
		return "", false
	case root.TextOf("schema") != "":
		return `a schema registry response, with the schema in the string "schema"`, true
	case slices.Contains([]string{"record", "error", "enum", "fixed", "map"}, root.TextOf("type")):
		return "an Avro schema", true
	case root.TextOf("protocol") != "" && root.Get("types") != nil:
		return "an Avro protocol", true
	}
	return "JSON data without schema keywords", true
}

// readsAsSchema reports whether a value has a keyword that constrains or defines
// something, or has no members other than keywords and extensions.
func readsAsSchema(n *jsondoc.Node) bool {
	if n.Kind != jsondoc.Object {
		return n.Kind == jsondoc.Bool
	}
	onlyKeywords := true
	for _, m := range n.Members {
		keyword, effective := classify(m)
		if effective {
			return true
		}
		onlyKeywords = onlyKeywords && keyword
	}
	return onlyKeywords
}

// classify reports whether a member has a keyword's name, and whether it also has
// a value that constrains or defines something. Data often has members named
// "type" or "items".
func classify(m jsondoc.Member) (keyword, effective bool) {
	v := m.Value
	switch s := applicatorOf(m.Name).shape; {
	case s&named != 0:
		return true, slices.ContainsFunc(v.Members, func(sub jsondoc.Member) bool {
			return readsAsSchema(sub.Value) || m.Name == "dependencies" && sub.Value.Kind == jsondoc.Array
		})
	case s != 0:
		return true, s&single != 0 && readsAsSchema(v) || s&list != 0 && slices.ContainsFunc(v.Items, readsAsSchema)
	}
	switch m.Name {
	case "type":
		return true, isTypeName(v) || slices.ContainsFunc(v.Items, isTypeName)
	case "const":
		return true, true
	case "enum", "required", openEnum:
		return true, len(v.Items) > 0
	case "dependentRequired":
		return true, len(v.Members) > 0
	case "$ref", "$dynamicRef", "$recursiveRef", "pattern":
		return true, v.Kind == jsondoc.String
	case "uniqueItems":
		return true, v.Kind == jsondoc.Bool
	case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength", "maxLength",
		"minItems", "maxItems", "minContains", "maxContains", "minProperties", "maxProperties":
		return true, v.Kind == jsondoc.Number
	case "id", "title", "description", "format", "contentEncoding", "contentMediaType":
		return v.Kind == jsondoc.String, false
	case "default", "examples", "example", "deprecated", "readOnly", "writeOnly", "nullable":
		return true, false
	}
	return strings.HasPrefix(m.Name, "$") || strings.HasPrefix(m.Name, "x-"), false
}
