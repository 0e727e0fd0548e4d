package rules

import "github.com/evctl/evctl"

// VersionConflict is the rule envelope/version-conflict.
var VersionConflict = evctl.Rule{
	ID:       "envelope/version-conflict",
	Severity: evctl.Error,
	Doc: `Two events have the same aggregate version.

The events have the same aggregate, epoch and version, but different event ids. Either two writers changed the aggregate
concurrently, or one wrote the same event twice with new ids. Some consumers apply the first event and others the
second. Increment the version in the statement that changes the row, with a condition on the old version, and generate
the event id once. Only a higher epoch may reuse a version.`,
}
