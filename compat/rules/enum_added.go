package rules

import "github.com/evctl/evctl"

// EnumAdded is a list of values where any was allowed.
var EnumAdded = evctl.Rule{
	ID:       "compat/enum-added",
	Severity: evctl.Error,
	Doc: `The new schema restricts a value to an enum; the published schema does not.

Old events may contain other values, and new readers reject them. To document the
values without rejecting others, use ` + "`x-extensible-enum`" + ` instead of ` + "`enum`" + `.`,
}
