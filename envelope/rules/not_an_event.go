package rules

import "github.com/evctl/evctl"

// NotAnEvent is the rule envelope/not-an-event.
var NotAnEvent = evctl.Rule{
	ID:       "envelope/not-an-event",
	Severity: evctl.Error,
	Doc: `The record has no envelope, and no schema is known for it.

The record is a JSON object with neither the envelope nor the specversion of a CloudEvent, so nothing in it was checked.
A CloudEvent is reported too if evctl.yaml sets ` + "`envelope.cloudevents.accept: false`" + `. A report lists the first
record of each kind, and counts all of them as invalid. To check such records against a schema, pass ` + "`--subject`" + `, or
configure the registry that assigned the ids in their wire headers. If the event is inside a member, extract it first,
for example with jq. In a producer, set ` + "`plain`" + ` or ` + "`subject`" + ` in the options of the topic.

A JSON record counts as an event if it has event_id, event_type and payload, or eight fields of the envelope. On a plain
topic, an event must have event_id, event_type, schema_version, aggregate_version and payload.`,
}
