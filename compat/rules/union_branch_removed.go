package rules

import "github.com/evctl/evctl"

// UnionBranchRemoved is a type of a union that new readers no longer read.
var UnionBranchRemoved = evctl.Rule{
	ID:       "compat/union-branch-removed",
	Severity: evctl.Error,
	Doc: `A union lost a type that existing events may hold.

New readers fail on such events in the topic, the archive or a replay. Keep the
branch. Null is a branch too, so a nullable field must stay nullable.`,
}
