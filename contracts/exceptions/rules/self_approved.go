package rules

import "github.com/evctl/evctl"

// SelfApproved is an exception whose owner approved it.
var SelfApproved = evctl.Rule{
	ID:       "exception/self-approved",
	Severity: evctl.Error,
	Doc: `An exception is approved by its own owner.

A waiver needs an independent review. The exception waives nothing until another person approves it.

Ask someone in ` + "`org.approvers`" + ` to decide, and put that name in ` + "`approver`" + `. Name comparison ignores case, spaces and a leading ` + "`@`" + `.`,
}
