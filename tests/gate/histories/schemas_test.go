//go:build trials

package histories

import (
	"fmt"
	"strings"
)

// A field is an optional string or number.
type field struct {
	id       int
	isNumber bool
}

// A message is a named list of fields.
type message struct {
	name   string
	fields []field
}

// A format writes files of messages. If shared is not empty, each message refers to that file.
type format struct {
	ending   string
	holdsAll bool // a file may have several messages; else only the first is written
	write    func(messages []message, shared string) string
}

var (
	jsonSchema = format{".json", false, writeJSONSchema}
	namedJSON  = format{".schema.json", false, writeJSONSchema}
	yamlSchema = format{".yaml", false, writeJSONSchema}
	avro       = format{".avsc", false, writeAvro}
	avroIDL    = format{".avdl", false, writeAvroIDL}
	protobuf   = format{".proto", true, writeProtobuf}
	asyncAPI   = format{".yaml", true, writeAsyncAPI}
)

// lines prints each field with its id and its type as arguments.
func (m message) lines(template, numberType string) []string {
	var lines []string
	for _, f := range m.fields {
		fieldType := "string"
		if f.isNumber {
			fieldType = numberType
		}
		lines = append(lines, fmt.Sprintf(template, f.id, fieldType))
	}
	return lines
}

func writeJSONSchema(messages []message, shared string) string {
	lines := messages[0].lines(`"f%d": {"type": %q}`, "integer")
	if shared != "" {
		lines = append(lines, fmt.Sprintf(`"shared": {"$ref": %q}`, shared))
	}
	const template = `{"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": {%s}}`
	return fmt.Sprintf(template, strings.Join(lines, ",\n        "))
}

func writeAvro(messages []message, shared string) string {
	lines := messages[0].lines(`{"name": "f%d", "type": ["null", %q], "default": null}`, "long")
	if shared != "" {
		lines = append(lines, `{"name": "shared", "type": "Shared"}`)
	}
	return fmt.Sprintf(`{"type": "record", "name": %q, "fields": [%s]}`, messages[0].name, strings.Join(lines, ",\n"))
}

func writeAvroIDL(messages []message, _ string) string {
	lines := messages[0].lines("union { null, %[2]s } f%[1]d = null;\n", "long")
	return fmt.Sprintf("protocol Events {\nrecord %s {\n%s}\n}\n", messages[0].name, strings.Join(lines, ""))
}

func writeProtobuf(messages []message, shared string) string {
	text := "syntax = \"proto3\";\npackage shop;\n"
	if shared != "" {
		text += fmt.Sprintf("import %q;\n", strings.TrimLeft(shared, "./"))
	}
	for _, m := range messages {
		lines := m.lines("  %[2]s f%[1]d = %[1]d;\n", "int64")
		if shared != "" {
			lines = append(lines, "  Shared shared = 9999;\n")
		}
		text += fmt.Sprintf("message %s {\n%s}\n", m.name, strings.Join(lines, ""))
	}
	return text
}

func writeAsyncAPI(messages []message, shared string) string {
	text := "asyncapi: 2.6.0\ninfo: {title: Shop, version: \"1\"}\nchannels:\n"
	for _, m := range messages {
		payload := writeJSONSchema([]message{m}, shared)
		text += fmt.Sprintf("  %s:\n    subscribe: {message: {name: %[1]s, payload: %s}}\n", m.name, payload)
	}
	return text
}

// A layout places files. In its texts, ROOT, FOLDER, NAME, VERSION and .EXT are replaced.
type layout struct {
	name    string
	path    string
	config  string // empty: there is no evctl.yaml
	formats []format
}

const fullCoverage = "coverage: full"

var schemaFormats = []format{jsonSchema, avro, protobuf, yamlSchema, avroIDL}

// endingFormats have an ending that only schemas have.
var endingFormats = []format{namedJSON, avro, protobuf, avroIDL}

// The number of layouts is prime, so that consecutive seeds reach each layout with each of its formats.
var layouts = []layout{
	{"in-place", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "ROOT/*/{subject}.EXT"}]`, schemaFormats},
	{"folders", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "ROOT/{subject...}.EXT"}]`, schemaFormats},
	{"since", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "ROOT/*/{subject}.EXT", since: v1}]`, schemaFormats},
	{"searched", "ROOT/FOLDER/NAME.EXT", "", schemaFormats},
	{"embedded", "ROOT/events/NAME/VERSION.EXT", "registry: {name: events, dir: ROOT}\nimport-roots: [ROOT]", schemaFormats},
	{"versions", "ROOT/FOLDER/NAME/VERSION.EXT", `schemas: [{path: "ROOT/*/{subject}/{version}.EXT"}]`, schemaFormats},
	{"semver", "ROOT/FOLDER/NAME/1.VERSION.0.EXT", `schemas: [{path: "ROOT/*/{subject}/{version}.EXT"}]`, schemaFormats},
	{"documents", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "ROOT/*/*.EXT"}]`, []format{asyncAPI}},
	{"partly-listed", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "ROOT/orders/{subject}.EXT"}]`, schemaFormats},

	// Releases up to 0.6 wrote these paths.
	{"init-ending", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "**/{subject}.EXT", subject: "{subject}"}]`, endingFormats},
	{"init-whole-path", "ROOT/FOLDER/NAME.EXT", `schemas: [{path: "{subject...}.EXT", subject: "{subject}"}]`, endingFormats},
	{"init-versions", "ROOT/FOLDER/NAME/vVERSION.EXT", `schemas: [{path: "ROOT/{subject...}/{version}", subject: "{subject}"}]`, schemaFormats},

	{"full", "ROOT/FOLDER/NAME.EXT", fullCoverage, schemaFormats},
	{"full-services", "ROOT/FOLDER/events/NAME.EXT", fullCoverage, schemaFormats},
	{"full-catalogue", "ROOT/FOLDER/NAME/schema.EXT", fullCoverage, schemaFormats},
	{"full-versions", "ROOT/FOLDER/NAME/vVERSION.EXT", fullCoverage, schemaFormats},
	{"full-documents", "ROOT/FOLDER/NAME.EXT", fullCoverage, []format{asyncAPI}},
}
