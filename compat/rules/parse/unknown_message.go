package parse

import "github.com/evctl/evctl"

// UnknownMessage is a subject's message that its schema does not have.
var UnknownMessage = evctl.Rule{
	ID:       "parse/unknown-message",
	Severity: evctl.Error,
	Doc: `The schema does not contain the Protobuf message configured for the subject.

subject.yaml, evctl.yaml or a flag must give the message's full name, including its
package. The default is the first message of the file.
Correct the name: without the message, evctl cannot tell which type the events have.`,
}
