package rules

import "github.com/evctl/evctl"

// GuardLoosened is a configuration that asks for less than the base branch's.
var GuardLoosened = evctl.Rule{
	ID:       "exception/guard-loosened",
	Severity: evctl.Error,
	Doc: `A change makes the configuration less strict than it is on the base branch.

Turning a rule off bypasses its findings with no approval and no expiry date. So each of these changes is a finding:

- a lower severity for a rule, or a higher ` + "`fail-on`" + `;
- ` + "`exceptions.same-change: allow`" + `;
- a larger ` + "`envelope.max-bytes`" + `;
- turning off format assertion, or a weaker Protobuf level;
- a higher ` + "`lint.min-confidence`" + `;
- a later ` + "`org.adopted`" + `.

The severity of this finding comes from the configuration on the base branch. A weaker compatibility mode or policy is
reported as ` + "`registry/mode-drift`" + ` instead.

Restore the setting, or file an exception for this finding (` + "`evctl exceptions add FINGERPRINT`" + `) and make the change
after it is approved. This is the only ` + "`exception/`" + ` rule that can be waived.`,
}
