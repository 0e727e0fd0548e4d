package rules

import "github.com/evctl/evctl"

// ReadFieldRemoved is an optional field that goes while somebody reads it.
var ReadFieldRemoved = evctl.Rule{
	ID:       "compat/read-field-removed",
	Severity: evctl.Error,
	Doc: `A field was removed that a consumer's contract says it reads.

Removing an optional field is compatible with the old schema, but silently breaks
code that needs the field: it looks unset in every event. A consumer that lists the
field under ` + "`reads`" + ` in its ` + "`contract.yaml`" + ` needs it, so the removal is an error
under either policy.

A consumer that lists an object reads all of its fields. A consumer that lists no
fields, or only a topic, reads all fields. For such a consumer, only the change that
removes the field has the finding.

Ask the consumers named in the finding to stop reading the field. You can remove it
once they have removed it from ` + "`reads`" + `. If the value moves to a new field, write
both until they have upgraded.`,
}
