package rules

import "github.com/evctl/evctl"

// DependencyChanged reports: buf.lock pins a dependency to another commit.
var DependencyChanged = evctl.Rule{
	ID:       "registry/dependency-changed",
	Severity: evctl.Warning,
	Doc: `A dependency in buf.lock is pinned to another commit.

evctl fetches no dependency, and compares its types by name only. The new commit may
change a type that your events use. Compare the two commits, for example with buf breaking.`,
}
