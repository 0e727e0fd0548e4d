package year

import (
	"fmt"
	"slices"
	"strings"
)

// A format renders a schema with one field on each line, so that a diff shows which fields changed.
type format struct {
	extension string
	render    func(p *project, name string, fields []field) string
}

var formats = []format{
	{extension: ".avsc", render: renderAvro},
	{extension: ".json", render: renderJSONSchema},
	{extension: ".proto", render: renderProtobuf},
}

func (f field) typeName(number string) string {
	switch {
	case f.shared != nil:
		return f.shared.name
	case f.isNumber:
		return number
	}
	return "string"
}

func present(fields []field) []field {
	return slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return f.isRemoved })
}

func renderAvro(_ *project, name string, fields []field) string {
	var lines []string
	for _, f := range present(fields) {
		lines = append(lines, fmt.Sprintf(`{"name": %q, "type": ["null", %q], "default": null}`, f.name, f.typeName("long")))
	}
	return fmt.Sprintf(`{"type": "record", "namespace": "shop", "name": %q, "fields": [%s]}`+"\n", name, joinJSON(lines))
}

func renderJSONSchema(p *project, name string, fields []field) string {
	toRoot := strings.Repeat("../", strings.Count(p.layout.schema, "/"))
	var lines []string
	for _, f := range present(fields) {
		keyword, value := "type", f.typeName("integer")
		if f.shared != nil {
			keyword, value = "$ref", toRoot+p.file(f.shared, 1)
		}
		lines = append(lines, fmt.Sprintf(`%q: {%q: %q}`, f.name, keyword, value))
	}
	const text = `{"$schema": "https://json-schema.org/draft/2020-12/schema", "title": %q, "type": "object", "properties": {%s}}` + "\n"
	return fmt.Sprintf(text, name, joinJSON(lines))
}

// joinJSON puts the commas first, so that a new field does not change the line above.
func joinJSON(lines []string) string { return "\n  " + strings.Join(lines, "\n, ") + "\n" }

// asyncAPIHeaders has the start of a document in each major version. The argument is the message's name.
var asyncAPIHeaders = []string{`asyncapi: 2.6.0
info: {title: %[1]s, version: 1.0.0}
channels:
  %[1]s: {subscribe: {message: {$ref: "#/components/messages/event"}}}
`, `asyncapi: 3.0.0
info: {title: %[1]s, version: 1.0.0}
operations:
  send: {action: send, channel: {$ref: "#/channels/events"}}
channels:
  events: {address: %[1]s, messages: {event: {$ref: "#/components/messages/event"}}}
`}

func renderAsyncAPI(d document) string {
	const components = `components:
  messages:
    event:
      name: %[1]s
      payload:
        type: object
        properties:
`
	text := fmt.Sprintf(d.header+components, d.name)
	for _, f := range last(d.versions) {
		text += fmt.Sprintf("          %s: {type: %s}\n", f.name, f.typeName("integer"))
	}
	return text
}

func renderProtobuf(p *project, name string, fields []field) string {
	var imports, body strings.Builder
	imported := map[*schema]bool{}
	for i, f := range fields {
		if f.isRemoved {
			continue
		}
		if f.shared != nil && !imported[f.shared] {
			imported[f.shared] = true
			fmt.Fprintf(&imports, "import %q;\n", p.file(f.shared, 1))
		}
		fmt.Fprintf(&body, "  %s %s = %d;\n", f.typeName("int64"), f.name, i+1)
	}
	return fmt.Sprintf("syntax = \"proto3\";\npackage shop;\n%smessage %s {\n%s}\n", &imports, name, &body)
}
