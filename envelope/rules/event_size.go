package rules

import "github.com/evctl/evctl"

// EventSize is the rule envelope/event-size.
var EventSize = evctl.Rule{
	ID:       "envelope/event-size",
	Severity: evctl.Error,
	Doc: `The event exceeds the size limit.

A broker rejects a record above its limit, and one outbox row that cannot be published blocks all later rows. The
producer must therefore enforce a limit below the topic's (envelope.max-bytes in evctl.yaml). The limit applies to the
event's bytes as written, and a larger event is not parsed. Store large data elsewhere and put a reference to it in the
event.`,
}
