package rules

import "github.com/evctl/evctl"

// EventJSON is the rule envelope/event-json.
var EventJSON = evctl.Rule{
	ID:       "envelope/event-json",
	Severity: evctl.Error,
	Doc: `The event is not a single valid JSON object.

The text is not JSON, or parsers may disagree about its meaning: it has a duplicate name, invalid UTF-8, a second value
after the first, or nesting beyond the limit. No other rule is checked for such an event. Write the event with a JSON
encoder, as one object in UTF-8 without a byte order mark.`,
}
