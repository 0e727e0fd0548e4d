package rules

import "github.com/evctl/evctl"

// StringFormatWidened is strings of any form where published readers assert a format.
var StringFormatWidened = evctl.Rule{
	ID:       "compat/string-format-widened",
	Severity: evctl.Error,
	Doc: `The new schema drops a format that published readers assert.

With ` + "`semantics.formats: assert`" + `, old readers fail on the first string in any other
format. Keep ` + "`format`" + ` as published.`,
}
