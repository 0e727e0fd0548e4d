package rules

import "github.com/evctl/evctl"

// RequiredFieldAdded is a field that new readers need and old events lack.
var RequiredFieldAdded = evctl.Rule{
	ID:       "compat/required-field-added",
	Severity: evctl.Error,
	Doc: `New readers require a field that old events may not have.

New readers fail on every event written without the field, whether it comes from a
topic, an archive or a replay. Give the field a default, or make it optional.`,
}
