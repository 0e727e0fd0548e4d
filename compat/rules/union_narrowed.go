package rules

import "github.com/evctl/evctl"

// UnionNarrowed is a choice of schemas that allows less.
var UnionNarrowed = evctl.Rule{
	ID:       "compat/union-narrowed",
	Severity: evctl.Error,
	Doc: `An anyOf or oneOf allows fewer values than before.

New readers reject old events that match only a removed branch, or that match two
branches of a oneOf. Keep every branch as published. A change inside a branch that
both versions have is reported by the rule for the changed keyword.`,
}
