package schema

import "github.com/evctl/evctl"

// MisspeltKeyword is a keyword that is almost one of JSON Schema's.
var MisspeltKeyword = evctl.Rule{
	ID:       "schema/misspelt-keyword",
	Severity: evctl.Warning,
	Doc: `A keyword looks like a misspelt JSON Schema keyword, and has no effect.

Validators ignore unknown keywords, so a misspelt constraint is not enforced.
Producers can write events that violate it, and fixing the spelling later makes
those events invalid. Fix the spelling before the version is published. If the
keyword is your own, prefix it with ` + "`x-`" + `.`,
}
