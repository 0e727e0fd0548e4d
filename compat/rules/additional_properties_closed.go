package rules

import "github.com/evctl/evctl"

// AdditionalPropertiesClosed is an object that no longer takes properties it does not declare.
var AdditionalPropertiesClosed = evctl.Rule{
	ID:       "compat/additional-properties-closed",
	Severity: evctl.Error,
	Doc: `The new schema allows fewer undeclared properties than the published one.

Old events may contain properties that no version declares, and new readers reject
those events. Keep the object as open as it was published.`,
}
