package rules

import "github.com/evctl/evctl"

// ContentTypeChanged reports: a published message has another content type.
var ContentTypeChanged = evctl.Rule{
	ID:       "registry/content-type-changed",
	Severity: evctl.Error,
	Doc: `The content type of a published message was changed.

Consumers decode the events as before, and fail. The content type is the ` + "`contentType`" + ` of an
AsyncAPI message, or the document's ` + "`defaultContentType`" + `, without parameters. Send the new
encoding as another message until the consumers have moved.
If the change is intended, record it with ` + "`evctl accept --reason TEXT`" + `.`,
}
