package rules

import "github.com/evctl/evctl"

// DataschemaKnown is the rule envelope/dataschema-known.
var DataschemaKnown = evctl.Rule{
	ID:       "envelope/dataschema-known",
	Severity: evctl.Warning,
	Doc: `The dataschema of a CloudEvent matches no registered schema.

evctl never fetches a dataschema. The data was checked against the schema that the wire header, the type or the command
names, which may be another version than the producer used. A report lists the first such event of each subject. Set the
schema's $id to the URI, or set dataschema to a schema ref such as urn:evctl:events/order.paid@2. To reject such events,
set the rule to error.

The event is refused as envelope/schema-known instead if its dataschema is a schema ref, or if the selected schema has
another $id. In both cases the event names a version that is not published. Azure's dataschema "#" counts as absent.`,
}
