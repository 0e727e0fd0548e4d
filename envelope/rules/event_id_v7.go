package rules

import "github.com/evctl/evctl"

// EventIDV7 is the rule envelope/event-id-v7.
var EventIDV7 = evctl.Rule{
	ID:       "envelope/event-id-v7",
	Severity: evctl.Warning,
	Doc: `The event id is not a version 7 UUID.

A version 7 UUID starts with a timestamp, so new rows go to the end of each outbox and inbox index. Random ids spread
writes over the whole index. This is a warning for envelope version 1 and an error for version 2. Switch to a UUIDv7
generator; do not change existing ids.`,
}
