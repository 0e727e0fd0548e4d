package envelope

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A JSON Schema that declares specversion describes the whole CloudEvent. The exception is a schema
// without data, when the data has a specversion of its own. A schema that declares neither member
// describes the data.
//
// If --subject, --reader or a schema id names a schema of the whole event, a structured event is
// checked as a plain record, whatever the option Accept says. Otherwise the attributes and ids are
// checked too. In binary mode every attribute is then a string, and content-type is left out unless
// the schema declares datacontenttype.

// A shape holds the member names that a JSON Schema declares at its top level, in its
// member data, and in its items. It tells which part of a CloudEvent the schema describes.
type shape struct{ top, data, items []string }

func shapeOf(schema *evctl.Schema, semantics evctl.Semantics) shape {
	if schema.Format != evctl.JSON {
		return shape{}
	}
	p, err := jsonschema.NewProjection(schema, semantics)
	if err != nil {
		return shape{} // compiling it says so
	}
	root := p.Root()
	return shape{p.Facts(root).Names, p.Facts(p.Member(root, "data")).Names, p.Facts(p.Item(root, 0)).Names}
}

func (c *compiledSchema) declares(name string) bool { return slices.Contains(c.shape().top, name) }

// describesEnvelope reports whether a JSON Schema is of a whole event instead of a payload.
func (c *compiledSchema) describesEnvelope() bool {
	return c.err == nil && c.declares("event_id") && c.declares("event_type") && c.declares("payload")
}

// describesEnvelopeOf is describesEnvelope for one event. A payload, such as a forwarded
// webhook, may have event_id, event_type and payload itself. Without a wire header or
// aggregate_version to tell, a schema that declares a member of the payload is the payload's.
func (c *compiledSchema) describesEnvelopeOf(payload *jsondoc.Node, h *wireHeader) bool {
	if !c.describesEnvelope() || hasEnvelope(payload) {
		return false
	}
	isDeclared := func(m jsondoc.Member) bool { return c.declares(m.Name) }
	return !h.none() || c.declares("aggregate_version") || !slices.ContainsFunc(payload.Members, isDeclared)
}

// describesEvent reports whether the schema is of a whole CloudEvent instead of its data,
// which may be nil. A schema that declares data but not specversion may be either: the
// level that declares more members of the data decides, and in a tie the schema describes
// the record's value, unless the data has an object named data too.
func (c *compiledSchema) describesEvent(data *jsondoc.Node, binary bool) bool {
	if data == nil {
		data = &jsondoc.Node{}
	}
	switch {
	case !c.declares("data"):
		return c.declares("specversion") && data.Get("specversion") == nil
	case c.declares("specversion"):
		return true
	}
	var inside, top int
	for _, m := range data.Members {
		if slices.Contains(c.shape().data, m.Name) {
			inside++
		}
		if _, attribute := contextAttributeOf(m.Name); !attribute && c.declares(m.Name) {
			top++
		}
	}
	nested := data.Get("data")
	return inside > top || inside == top && !binary && (nested == nil || nested.Kind != jsondoc.Object)
}

// describesRecord reports whether the schema is enough to validate a record as it stands.
// It is not if the record is a CloudEvent or a batch with data that the schema would miss.
func (c *compiledSchema) describesRecord(record *jsondoc.Node, h *wireHeader) bool {
	switch items := c.shape().items; {
	case isBatch(record):
		data := record.Items[0].Get("data")
		return slices.Contains(items, "specversion") || slices.Contains(items, "data") && data != nil && data.Kind != jsondoc.Array
	case !isCloudEvent(record, h):
		return true
	case record.Get("specversion") == nil && c.declares(versionMember(record)):
		return true
	}
	encoded := record.TextOf("data_base64") != "" && c.declares("data")
	return !encoded && c.describesEvent(record.Get("data"), false)
}
