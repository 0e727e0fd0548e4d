package rules

import "github.com/evctl/evctl"

// EnumValueRenamed is an enum number under another name.
var EnumValueRenamed = evctl.Rule{
	ID:       "compat/enum-value-renamed",
	Severity: evctl.Error,
	Doc: `A Protobuf enum number has a JSON name that the other version does not know.

The binary encoding carries the number and is not affected. JSON readers reject the
unknown name, or drop it if they ignore unknown values. Declare the new name after
the old one, with ` + "`option allow_alias = true`" + `: writers use the first name, and
readers accept both.

A removed value's number that returns under another name is an error at every level.`,
}
