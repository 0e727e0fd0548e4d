package rules

import "github.com/evctl/evctl"

// VersionGap is the rule envelope/version-gap.
var VersionGap = evctl.Rule{
	ID:       "envelope/version-gap",
	Severity: evctl.Error,
	Doc: `Versions of an aggregate are missing from the stream.

Within an epoch, the versions of an aggregate are consecutive. Consumers rely on this to detect a lost event, and wait
when one is missing. The first version in a stream may be any number, because a stream can start anywhere. Find the
missing events in the outbox or its archive, and publish them again.

A correction of a quarantined event is published late. A gap after a correction is therefore only a warning if the input
lacks the aggregate's earlier events.`,
}
