package rules

import "github.com/evctl/evctl"

// Unused is an approved exception that waives nothing.
var Unused = evctl.Rule{
	ID:       "exception/unused",
	Severity: evctl.Warning,
	Doc: `An approved exception or an accepted break matches no finding.

Either the finding was fixed or the entry never matched it. If the entry stays, it would silently waive the same mistake
in the future.

Run ` + "`evctl exceptions close ID`" + `, or delete the accepted break.
This rule is reported only by runs that check everything that the exception's rules apply to
(` + "`evctl check --all`" + `). It is not reported in the first 14 days after the decision, because the change that needs the
exception is merged later.

An accepted break is also reported in the change that adds it, unless it has a decision of the approvers. One that
records a merged removal or edit is not reported, because that finding ends with the merge. Nor is a
merged one under a mode without ` + "`_ALL`" + `.`,
}
