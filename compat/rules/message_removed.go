package rules

import "github.com/evctl/evctl"

// MessageRemoved is a schema without the message its subject stands for.
var MessageRemoved = evctl.Rule{
	ID:       "compat/message-removed",
	Severity: evctl.Error,
	Doc: `The schema does not contain the subject's message.

Readers of one version have no message with which to decode events of the other.
Keep the message, and publish a different kind of event under a different subject.

Unless the subject names its message, a file may hold several: in Protobuf, Avro IDL
and Avro protocols, every top-level message or record that nothing else in the file
uses; in a JSON Schema whose top level accepts every event, every definition that no
remaining one uses. Such a message or definition is reported for the change that
removes it, and not if it only gets another name.

Between two plain Protobuf files, a deleted top-level message is only a warning. So is a
definition of JSON Schema that reappears under another name. Moving a definition from
` + "`definitions`" + ` to ` + "`$defs`" + ` is no finding.`,
}

// OtherEvent is the key of a finding about a whole definition, or a whole Protobuf message
// other than the subject's. Such a finding concerns the last step of a history only.
const OtherEvent = "other-event"
