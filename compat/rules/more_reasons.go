package rules

import "github.com/evctl/evctl"

// MoreReasons is a list of reasons that was cut.
var MoreReasons = evctl.Rule{
	ID:       "compat/more-reasons",
	Severity: evctl.Error,
	Doc: `The comparison stopped at a limit, so there may be breaking changes that are not listed.

For JSON Schema it stops after 1,000 reasons in one direction, or when a schema that
breaks has too many paths to check individually, or also has a change that cannot be
decided. For Avro and Protobuf it stops after 100,000 findings. Usually something near
the root changed, and one edit fixes them all. Fix the listed changes and run again.

The searches for renames and for removed fields that consumers read have limits too,
which very large or recursive schemas can reach.

A severity, an exception or a baseline entry for a listed finding does not cover this
one. An exception or an accepted break for this rule covers every change that is not listed.

A baseline entry for this rule does not apply to a change. A pull request inherits the
finding only for those versions for which the base branch has it too.`,
}
