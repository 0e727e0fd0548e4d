package schemafile

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// detectSyntax recognizes a file by its content.
func detectSyntax(text []byte) syntax {
	start := skipComments(text)
	switch {
	case startsAssignment(start, "syntax"), startsAssignment(start, "edition"):
		return syntax{evctl.Protobuf, unchanged}
	case !bytes.HasPrefix(start, []byte("{")) && !bytes.HasPrefix(start, []byte("[")):
		return syntax{evctl.JSON, fromYAML}
	case isAvro(text):
		return syntax{evctl.Avro, blankComments}
	}
	return syntax{evctl.JSON, unchanged}
}

func startsAssignment(text []byte, keyword string) bool {
	rest, ok := bytes.CutPrefix(text, []byte(keyword))
	return ok && bytes.HasPrefix(skipComments(rest), []byte("="))
}

// isAvro reports whether a JSON text is a named Avro type, or a union, array, map or protocol
// that declares one. A syntax error does not hide a named type.
func isAvro(text []byte) bool {
	has := func(word string) bool { return bytes.Contains(text, []byte(`"`+word+`"`)) }
	if !slices.ContainsFunc(avroKinds(), func(k avroKind) bool { return has(k.member) && has(k.name) }) {
		return false
	}
	top := maps.Collect(TopLevel(".json", text))
	if slices.ContainsFunc(avroKinds(), func(k avroKind) bool {
		return top[k.member] != nil && bytes.HasPrefix(top["type"], []byte(`"`+k.name+`"`))
	}) {
		return true
	}
	if len(top) > 0 && top["protocol"] == nil && top["items"] == nil && top["values"] == nil {
		return false
	}
	text, err := blankComments("", text)
	if err != nil {
		return false
	}
	doc, err := jsondoc.Parse("", text)
	return err == nil && (declaresAvroType(doc.Root) || slices.ContainsFunc(doc.Root.ItemsOf("types"), IsAvroType))
}

// declaresAvroType reports whether a value is a named type, or a union, array or map of one.
func declaresAvroType(n *jsondoc.Node) bool {
	switch n.TextOf("type") {
	case "array":
		return declaresAvroType(n.Get("items"))
	case "map":
		return declaresAvroType(n.Get("values"))
	}
	return n != nil && (IsAvroType(n) || slices.ContainsFunc(n.Items, declaresAvroType))
}

// An avroKind is a kind of named type, and the member that only this kind has.
type avroKind struct{ name, member string }

func avroKinds() []avroKind {
	return []avroKind{{"record", "fields"}, {"error", "fields"}, {"enum", "symbols"}, {"fixed", "size"}}
}

// IsAvroType reports whether a value declares a named type of Avro.
func IsAvroType(n *jsondoc.Node) bool {
	return n.TextOf("name") != "" && slices.ContainsFunc(avroKinds(), func(k avroKind) bool {
		return n.TextOf("type") == k.name && n.Get(k.member) != nil
	})
}

// DeclaresJSONSchema reports whether the top-level $schema of a JSON or YAML file
// is a meta-schema of JSON Schema or Iglu. The file is scanned, not parsed, so a
// syntax error does not hide a schema.
func DeclaresJSONSchema(file string, raw []byte) bool {
	const schemaKey = "$schema"
	text, _ := textenc.ToUTF8(raw) // the text before an encoding error still counts
	if !bytes.Contains(text, []byte(schemaKey)) {
		return false
	}
	for key, value := range TopLevel(file, text) {
		if key == schemaKey && isMetaSchema(value) {
			return true
		}
	}
	return false
}

// isMetaSchema reports whether text starts with the URI of a meta-schema.
func isMetaSchema(text []byte) bool {
	const maxLength = 300
	uri := strings.ReplaceAll(string(bytes.TrimLeft(text[:min(len(text), maxLength)], `"'>|-+`+whitespace)), `\/`, "/")
	for _, prefix := range []string{"http://", "https://", "www.", "iglucentral.com/schemas/", "iglu:"} {
		uri = strings.TrimPrefix(uri, prefix)
	}
	return strings.HasPrefix(uri, "json-schema.org/") || strings.HasPrefix(uri, "com.snowplowanalytics.self-desc/schema/")
}
