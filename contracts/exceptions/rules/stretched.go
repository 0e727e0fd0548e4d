package rules

import "github.com/evctl/evctl"

// Stretched is an approved exception whose last day moved.
var Stretched = evctl.Rule{
	ID:       "exception/stretched",
	Severity: evctl.Error,
	Doc: `An approved exception has a later expiry date than it has on the base branch.

The approvers agreed to the original date. Changing it skips a new review and hides how long the finding has been
waived. The exception therefore waives nothing in this change, even with ` + "`exceptions.same-change: allow`" + `.

Restore the date and file a renewal: ` + "`evctl exceptions add --renews EX-2026-014`" + `. The renewal's two quarters count from
its own decision. Until then, the old exception applies as approved.`,
}
