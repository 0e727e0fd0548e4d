package rules

import "github.com/evctl/evctl"

// UnapprovedApprover is an exception approved by somebody who may not.
var UnapprovedApprover = evctl.Rule{
	ID:       "exception/unapproved-approver",
	Severity: evctl.Error,
	Doc: `An exception is approved by someone who is not an approver.

The approvers are listed in ` + "`org.approvers`" + ` on the base branch. The list in the change under review is ignored, so that
a change cannot add its own approver. The exception waives nothing until a listed approver decides.

Ask a listed approver to decide, or first merge a change that adds the approver.`,
}
