package rules

import "github.com/evctl/evctl"

// EventTypeName is the rule envelope/event-type-name.
var EventTypeName = evctl.Rule{
	ID:       "envelope/event-type-name",
	Severity: evctl.Error,
	Doc: `The event type is not a dot-separated lower-case name.

The event type names the subject that holds the event's schema, and appears in topics, metrics and dead
letters. It has two or more parts separated by dots: the domain, then what happened, as in order.paid. Each part starts
with a letter and consists of lower-case letters, digits and underscores. Rename the type in the producer. The subject
can keep its name: event-types in evctl.yaml joins the two.`,
}
