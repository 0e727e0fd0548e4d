package eventdoc

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// eventBridge reads the events of an OpenAPI document: the schemas that have a detail
// type, which is their name. It reports whether there is one.
func (r *reader) eventBridge(root *node) bool {
	format := &node{kind: jsondoc.String, text: "application/vnd.oai.openapi"}
	if !strings.HasPrefix(root.get("openapi").scalar(), "3.0") {
		format = nil // later versions use JSON Schema
	}
	for _, schema := range root.get("components").get("schemas").members() {
		name := schema.get("x-amazon-events-detail-type").scalar()
		if name == "" {
			continue
		}
		var topic Topic
		if source := schema.get("x-amazon-events-source"); source.isSet() {
			topic = Topic{source.text, source.at}
		}
		r.add(&use{
			Message: Message{Definition: schema.at, label: legal(name), declared: legal(name), HasPayload: true}, sent: true,
			payload: func() (*evctl.Schema, *Gap) { return r.schema(schema, format, schema.at) },
			headers: func() (*evctl.Schema, *Gap) { return r.headers(nil, schema.at) },
		}, topic)
	}
	if len(r.uses) > 0 {
		r.doc.Position = root.get("components").get("schemas").at
	}
	return len(r.uses) > 0
}
