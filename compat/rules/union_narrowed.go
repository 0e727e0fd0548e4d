package rules

import "github.com/evctl/evctl"

// UnionNarrowed is a choice of schemas that allows less.
var UnionNarrowed = evctl.Rule{
	ID:       "compat/union-narrowed",
	Severity: evctl.Error,
	Doc: `The choice of schemas in anyOf or oneOf allows less than before.

Old events follow a branch that is gone, or two branches of a oneOf at once, and
new readers refuse them. Keep every branch as published. What changes inside a
branch that both versions have is told by the rule of its own keyword.`,
}
