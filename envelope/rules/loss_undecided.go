package rules

import "github.com/evctl/evctl"

// LossUndecided is the rule envelope/loss-undecided.
var LossUndecided = evctl.Rule{
	ID:       "envelope/loss-undecided",
	Severity: evctl.Error,
	Doc: `The two sides of a failover do not show whether events were lost.

A pruner, a relay, retention and compaction delete events, and a deleted event looks like one that never arrived. Compare with
a side that reaches back to before the failover, such as an archive. If a relay deletes the rows of an outbox, compare the
two databases within a day of the failover, or compare the topics.

A missing event is lost if the new side has an earlier version of its aggregate. It is also lost if the new side has deleted
nothing since the event's time. evctl assumes that the new side has deleted nothing since:

- an outbox: its oldest row, or its oldest event id if a relay deletes the rows;
- a topic or an archive: the latest first record among the partitions that do not start at offset 0;
- a dump, or a sink's archive without timestamps that does not start at offset 0: its oldest occurred_at.

The event's time proves nothing in a compacted topic, or in a dump that has a later version of the aggregate. Any other
missing event counts as pruned if a later event of the same old partition, table or file has arrived. The rest is undecided.

The comparison of two outboxes is also undecided if a row of the last day has no recorded event id. The library's Insert
records these ids.`,
}
