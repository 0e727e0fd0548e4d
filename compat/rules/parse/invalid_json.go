package parse

import "github.com/evctl/evctl"

// InvalidJSON is a text that is not JSON.
var InvalidJSON = evctl.Rule{
	ID:       "parse/invalid-json",
	Severity: evctl.Error,
	Doc: `The text is not valid JSON, or exceeds a size limit.

A file that cannot be read cannot be checked. Correct the text at the reported position.
Names must be unique within an object, nothing may follow the document, and the text
must be valid UTF-8. The limits are 16 MiB and 500 levels of nesting.`,
}
