package rules

import "github.com/evctl/evctl"

// Drift reports: git and the remote registry disagree about what is published.
var Drift = evctl.Rule{
	ID:       "registry/drift",
	Severity: evctl.Error,
	Doc: `Git and the remote registry disagree about what is published.

One has a version that the other lacks, or different content under the same number,
so producers and consumers may use different contracts. Find out which content events
were written with, and correct the other side. A version that is only in git is not
drift while it is newer than all of the registry's.`,
}
