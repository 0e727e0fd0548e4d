package rules

import "github.com/evctl/evctl"

// StringFormatNarrowed is a format that old strings need not have.
var StringFormatNarrowed = evctl.Rule{
	ID:       "compat/string-format-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema asserts a format that strings in old events may not have.

With ` + "`semantics.formats: assert`" + `, new readers reject old strings in any other
format. Keep ` + "`format`" + ` as published. By default ` + "`format`" + ` is an annotation, which
rejects nothing; a change is then the warning compat/ignored-change.`,
}
