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
uses; in a JSON Schema whose top level accepts every event, every definition.`,
}
