package rules

import "github.com/evctl/evctl"

// MessageOrderChanged is a message at another index in its file.
var MessageOrderChanged = evctl.Rule{
	ID:       "compat/message-order-changed",
	Severity: evctl.Info,
	Doc: `The position of the subject's message in its file changed.

In the schema registry wire format, an event identifies its message by an index into
the writer's schema. Consumers that look up the schema id are not affected. A
consumer with a hard-coded index decodes the wrong message.
Keep the order, and add new messages at the end of the file.`,
}
