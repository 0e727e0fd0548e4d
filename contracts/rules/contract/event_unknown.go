package contract

import "github.com/evctl/evctl"

// EventUnknown is an event type that no registry has.
var EventUnknown = evctl.Rule{
	ID:       "contract/event-unknown",
	Severity: evctl.Error,
	Doc: `A contract names an event type that is not in any registry.

To decide whether a service can be deployed, evctl checks every event type that the service publishes or consumes. An
event type without a schema cannot be checked, and skipping it would give a false yes.

Publish the schema, correct the name, or configure its registry under ` + "`registry`" + ` in ` + "`evctl.yaml`" + `. Only
` + "`evctl compat --can-i-deploy`" + ` reports this rule. Other commands assume that an unknown event type belongs to another
registry.`,
}
