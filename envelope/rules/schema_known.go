package rules

import "github.com/evctl/evctl"

// SchemaKnown is the rule envelope/schema-known.
var SchemaKnown = evctl.Rule{
	ID:       "envelope/schema-known",
	Severity: evctl.Error,
	Doc: `The event's schema is not registered.

An event names its schema by event_type and schema_version. That version must be published before the first event uses
it, or consumers receive a payload without a contract. Publish the version, or correct schema_version. For a consumer,
this rule also reports an event whose type differs from the subject of the consumer's schema.

If the subject has another name than the type, join the two under event-types in evctl.yaml, as the finding shows, and write
any bundle again. With match-event-types, order.shipped finds OrderShipped or order-shipped without an entry. A type that matches
several subjects needs an entry.

A CloudEvent names its schema by dataschema, by a wire header or by its type. Set dataschema to the $id or the schema ref
of a published version, or name the subject like the type.

For a CloudEvent, evctl uses the first row of this table that matches:

| The event has | Schema |
|---|---|
| a ` + "`dataschema`" + ` that is a schema's ` + "`$id`" + ` | the latest version with that ` + "`$id`" + ` |
| a ` + "`dataschema`" + ` such as ` + "`urn:evctl:events/order.paid@1`" + ` | that version |
| a known id in a wire header | the schema with that id |
| none of these, and you pass ` + "`--subject`" + ` | that subject |
| a ` + "`type`" + ` that names a subject | its latest version |`,
}
