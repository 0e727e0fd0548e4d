package rules

import "github.com/evctl/evctl"

// Overdue is a pending exception that the approvers have not decided in time.
var Overdue = evctl.Rule{
	ID:       "exception/overdue",
	Severity: evctl.Warning,
	Doc: `An exception has been waiting for more than five business days.

Its owner is blocked until someone decides. The standard requires a decision within five business days. The filing day,
weekends and the holidays in ` + "`org.calendar`" + ` do not count.

Decide with ` + "`evctl exceptions decide ID --approve --approver NAME`" + `, or with ` + "`--deny`" + `. If the exception is not needed,
its owner can close it by setting ` + "`closed_at`" + `.`,
}
