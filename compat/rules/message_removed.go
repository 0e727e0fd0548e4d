package rules

import "github.com/evctl/evctl"

// MessageRemoved is a schema without the message its subject stands for.
var MessageRemoved = evctl.Rule{
	ID:       "compat/message-removed",
	Severity: evctl.Error,
	Doc: `The schema does not contain the subject's message.

Readers of one version have no message with which to decode events of the other.
Keep the message, and publish a different kind of event under a different subject.
Other messages in the file may be added and removed.

In Avro IDL and Avro protocols, every top-level record that no other type uses
counts as such a message.`,
}
