package rules

import "github.com/evctl/evctl"

// InvalidSettings reports: a subject.yaml cannot be understood.
var InvalidSettings = evctl.Rule{
	ID:       "registry/invalid-settings",
	Severity: evctl.Error,
	Doc: `A subject.yaml is not valid.

Unknown keys are errors, because a misspelled key would have no effect. The keys are
owner, mode, policy, readers, topic, message, encoding, description, deprecated,
sunset, retired, references, remote-name and gaps. For a file edited in place, a retired
entry also needs the ` + "`" + `sha256` + "`" + ` of its versions, which ` + "`" + `evctl registry retire` + "`" + ` writes.
Correct or remove the key that the message names.`,
}
