package schema

import "github.com/evctl/evctl"

// UnknownDialect is a $schema that names no known draft.
var UnknownDialect = evctl.Rule{
	ID:       "schema/unknown-dialect",
	Severity: evctl.Warning,
	Doc: `The $schema keyword does not name a draft that evctl knows.

The meaning of a keyword depends on the draft, so a validator that assumes another
draft may accept and reject different events. evctl uses the configured draft, or
else infers the draft from the schema's keywords. Set ` + "`$schema`" + ` to a standard draft.`,
}
