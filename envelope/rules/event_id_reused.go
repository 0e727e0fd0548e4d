package rules

import "github.com/evctl/evctl"

// EventIDReused is the rule envelope/event-id-reused.
var EventIDReused = evctl.Rule{
	ID:       "envelope/event-id-reused",
	Severity: evctl.Error,
	Doc: `Two different events have the same event id.

Consumers deduplicate by id, so they drop the second event and its effect is lost. Events are compared by value: member
order and whitespace are ignored. Never edit an event, and generate a new id for each new event. The id of a
CloudEvent is compared within its source, and its content is type, subject, dataschema, data and the attributes that
order it.`,
}
