package rules

import "github.com/evctl/evctl"

// BreakingDraft reports a schema that is incompatible with an earlier commit of its own branch.
var BreakingDraft = evctl.Rule{
	ID:       "registry/breaking-draft",
	Severity: evctl.Warning,
	Doc: `A rebase merge would publish a draft that a later commit of the branch breaks.

A merge commit or a squash publishes only the result of a branch. A rebase merge or a
fast-forward publishes every commit, and ` + "`evctl check --all`" + ` then fails on the base branch.
Squash the commits that edit the schema before such a merge. If your repository
never merges by rebasing, turn this rule off.`,
}
