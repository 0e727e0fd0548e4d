package rules

import "github.com/evctl/evctl"

// EnumDefaultChanged is an enum whose stand-in for unknown values is another.
var EnumDefaultChanged = evctl.Rule{
	ID:       "compat/enum-default-changed",
	Severity: evctl.Warning,
	Doc: `The default of an enum changed.

Readers use the default in place of symbols that they do not know, so old and new
readers can get different values from the same event. Keep the default as published.`,
}
