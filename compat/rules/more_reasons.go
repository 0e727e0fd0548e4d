package rules

import "github.com/evctl/evctl"

// MoreReasons is a list of reasons that was cut.
var MoreReasons = evctl.Rule{
	ID:       "compat/more-reasons",
	Severity: evctl.Info,
	Doc: `There are more breaking changes than are listed.

The comparison stops after twenty reasons in one direction. Usually something near
the root changed, and one edit fixes them all. It also stops when a schema has too
many paths to check individually. Fix the listed changes and run again.`,
}
