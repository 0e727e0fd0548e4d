package rules

import "github.com/evctl/evctl"

// SameChange is an approval that the base branch does not have yet.
var SameChange = evctl.Rule{
	ID:       "exception/same-change",
	Severity: evctl.Warning,
	Doc: `An approval was added in the change under review, so it has no effect yet.

Otherwise a change could waive its own findings. An approval takes effect once it is on the base branch. Widening,
extending or re-approving an existing exception counts as a new approval; editing its reason or link does not.

Merge the exception first, in a separate change that the approvers review. If the approvers already review every change
to the exceptions file, you can set ` + "`exceptions.same-change: allow`" + `. That setting is also read from the base branch.

On the base branch itself, ` + "`evctl check --all`" + ` and scheduled jobs count every committed
approval, including one in the last commit.`,
}
