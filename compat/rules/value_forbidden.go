package rules

import "github.com/evctl/evctl"

// ValueForbidden is a property or item that may no longer have any value.
var ValueForbidden = evctl.Rule{
	ID:       "compat/value-forbidden",
	Severity: evctl.Error,
	Doc: `The new schema forbids a property that old events may contain.

New readers reject every old event with a property whose schema is ` + "`false`" + `. Keep the
property's schema as published, or remove the property from the schema so that
readers drop it.`,
}
