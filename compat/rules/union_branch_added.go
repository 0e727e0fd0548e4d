package rules

import "github.com/evctl/evctl"

// UnionBranchAdded is a type in a union that old readers have no branch for.
var UnionBranchAdded = evctl.Rule{
	ID:       "compat/union-branch-added",
	Severity: evctl.Error,
	Doc: `A union gained a type that published readers cannot read.

Old readers fail on the first event that uses the type. This includes a type that
becomes a union, such as a field that becomes nullable. Put the new type into a new
field with a default.`,
}
