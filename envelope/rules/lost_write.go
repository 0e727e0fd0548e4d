package rules

import "github.com/evctl/evctl"

// LostWrite is the rule envelope/lost-write.
var LostWrite = evctl.Rule{
	ID:       "envelope/lost-write",
	Severity: evctl.Error,
	Doc: `Only the old side of a failover has this event or idempotency key.

The old region confirmed the write, and it was not replicated before the failover. The new side keeps events of that age, so it
has not pruned this one. If the new database has the change and only its topic lacks the event, publish the event again.
Otherwise apply the change again or compensate it. A client that retries a lost key gets its request executed a second time.
The report says of such a key that it "may have run on both sides": do not apply its change again, and undo an outside effect that has happened twice.
The report says the same of a key with committed steps that the new side has resumed or finished on its own, or may have completed and pruned.
The JSON report lists all lost events and keys under "lost".

If a relay has deleted the row of a lost event, the report has only the event's id, and the old topic has the rest.
A key is also lost if the new database lacks its completion, its settlement or its recovery point. A completed key that
expired at least 23 hours and 55 minutes ago is only counted, because a pruner may have deleted it.`,
}
