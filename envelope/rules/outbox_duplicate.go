package rules

import "github.com/evctl/evctl"

// OutboxDuplicate is the rule envelope/outbox-duplicate.
var OutboxDuplicate = evctl.Rule{
	ID:       "envelope/outbox-duplicate",
	Severity: evctl.Error,
	Doc: `The outbox contains the same event twice.

A topic may redeliver an event, but an outbox table is keyed by event id. A second row means that the unique key is
missing or has additional columns (a partitioned table requires the partition key in it). The relay then publishes both
rows. Add a constraint that prevents two rows with the same event id.`,
}
