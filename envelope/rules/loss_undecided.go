package rules

import "github.com/evctl/evctl"

// LossUndecided is the rule envelope/loss-undecided.
var LossUndecided = evctl.Rule{
	ID:       "envelope/loss-undecided",
	Severity: evctl.Error,
	Doc: `The two sides of a failover do not show whether events were lost.

A pruner, a relay, retention and compaction delete events, and a deleted event looks like one that never arrived. Compare with
a side that reaches back to before the failover, such as an archive. If a relay deletes the rows of an outbox, compare the
two databases within a day of the failover, or compare the topics.`,
}
