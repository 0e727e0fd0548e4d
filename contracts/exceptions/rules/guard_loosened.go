package rules

import "github.com/evctl/evctl"

// GuardLoosened is a configuration that asks for less than the base branch's.
var GuardLoosened = evctl.Rule{
	ID:       "exception/guard-loosened",
	Severity: evctl.Error,
	Doc: `A change makes the policy less strict than it is on the base branch.

Turning a rule off bypasses its findings with no approval and no expiry date. So each setting of ` + "`evctl.yaml`" + ` or
` + "`subject.yaml`" + ` under which more passes is a finding: a lower severity, a higher ` + "`fail-on`" + `, fewer paths, packages,
samples or consumers, a further approver. A weaker compatibility mode or policy is
reported as ` + "`registry/mode-drift`" + ` instead.

Restore the setting, or file an exception for this finding (` + "`evctl exceptions add FINGERPRINT`" + `) and make the change
after it is approved. This is the only ` + "`exception/`" + ` rule that can be waived.

The finding is an error if the base branch names approvers, and a warning if it names none. Its severity comes from the base
branch. The loosening takes effect after the merge: the change itself is checked under the base branch's settings too.

These changes are reported:

- lowering a severity, ` + "`semantics.formats`" + ` or ` + "`semantics.protobuf`" + `, or loosening ` + "`fail-on`" + `;
- raising ` + "`lint.min-confidence`" + ` or ` + "`envelope.max-bytes`" + `;
- delaying ` + "`org.adopted`" + `, allowing ` + "`same-change`" + `, or no longer refusing CloudEvents;
- dropping or excluding a published subject, or excluding source code from lint;
- dropping samples, contracts, consumers, import roots, regions, ` + "`lint.packages`" + ` or
  ` + "`lint.sinks`" + `;
- declaring an effect other than ` + "`publish`" + ` or ` + "`write`" + ` under ` + "`lint.sinks`" + `;
- changing ` + "`semantics.draft`" + `, ` + "`envelope.version`" + `, the attributes in ` + "`envelope.cloudevents`" + `,
  the remote registry, or the path of a file under ` + "`org`" + `;
- changing a subject's ` + "`message`" + `, ` + "`since`" + `, ` + "`root`" + `, ` + "`encoding`" + `, ` + "`topic`" + ` or ` + "`remote-name`" + `, or
  moving its ` + "`sunset`" + ` earlier;
- setting or changing ` + "`published.tags`" + `, or removing it while the base branch lacks a
  release;
- adding an approver, or removing the last one.

These changes are not reported:

- Moving files together with their paths, and excluding files that are no published subject,
  apply at once.
- The first configuration applies at once, but changed schemas and code must pass the
  defaults too.
- A subject's name in the remote registry may be corrected, if the base branch has no remote
  registry, or if that registry lacks the former name.
- The first approvers apply after the merge.
- A looser list of the fields that a consumer reads, and shorter retention or replay
  windows, apply after the merge.
- A retirement with evidence applies after the merge. A retirement with an exception applies
  at once, if the base branch has the approval.`,
}
