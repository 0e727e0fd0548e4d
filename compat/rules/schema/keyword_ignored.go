package schema

import "github.com/evctl/evctl"

// KeywordIgnored is a keyword of a later draft than the schema's.
var KeywordIgnored = evctl.Rule{
	ID:       "schema/keyword-ignored",
	Severity: evctl.Warning,
	Doc: `A keyword belongs to a later draft than the schema's, so it has no effect.

Validators ignore it, and so does the comparison: a change to it is not checked.
The draft comes from ` + "`$schema`" + `, or else from ` + "`semantics.draft`" + `. Name the draft that
the schema was written for before the version is published.`,
}
