package rules

import "github.com/evctl/evctl"

// GuardLoosened is a configuration that asks for less than the base branch's.
var GuardLoosened = evctl.Rule{
	ID:       "exception/guard-loosened",
	Severity: evctl.Error,
	Doc: `A change makes the policy less strict than it is on the base branch.

Turning a rule off bypasses its findings with no approval and no expiry date. So each setting of ` + "`evctl.yaml`" + ` or
` + "`subject.yaml`" + ` under which more passes is a finding: a lower severity, a higher ` + "`fail-on`" + `, fewer paths, packages,
samples or consumers, a further approver. The guide on exceptions lists them all. A weaker compatibility mode or policy is
reported as ` + "`registry/mode-drift`" + ` instead.

The finding is an error if the base branch names approvers, and a warning if it names none. Its severity comes from the base
branch. The loosening takes effect after the merge: the change itself is checked under the base branch's policy too.

Restore the setting, or file an exception for this finding (` + "`evctl exceptions add FINGERPRINT`" + `) and make the change
after it is approved. This is the only ` + "`exception/`" + ` rule that can be waived.`,
}
