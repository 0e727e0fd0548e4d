package rules

import "github.com/evctl/evctl"

// EventIDUUID is the rule envelope/event-id-uuid.
var EventIDUUID = evctl.Rule{
	ID:       "envelope/event-id-uuid",
	Severity: evctl.Error,
	Doc: `The event id is not a UUID.

Consumers drop duplicates by storing the ids of applied events, usually in a column of type uuid. Counters and business
keys collide across services and regions. The nil and max UUIDs are rejected too, because they usually mean that the id
was never set. Generate a UUIDv7 once per event, before the outbox insert, and keep it when the event is resent.`,
}
