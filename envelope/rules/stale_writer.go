package rules

import "github.com/evctl/evctl"

// StaleWriter is the rule envelope/stale-writer.
var StaleWriter = evctl.Rule{
	ID:       "envelope/stale-writer",
	Severity: evctl.Error,
	Doc: `A writer with an older epoch is still writing.

After a failover, a higher epoch owns the aggregate. A new event with a lower epoch comes from a writer that was not
fenced, and its change exists only in the former primary database. Fence old writers in the database before starting the
new epoch, and reapply or compensate the event.

An event without writer_epoch has epoch 1. A redelivered event is not reported, unless the original has left the window
of recent events that evctl remembers.`,
}
