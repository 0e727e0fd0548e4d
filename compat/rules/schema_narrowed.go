package rules

import "github.com/evctl/evctl"

// SchemaNarrowed is a schema that allows nothing, or less in a way that no keyword names.
var SchemaNarrowed = evctl.Rule{
	ID:       "compat/schema-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema rejects old events entirely.

The schema ` + "`false`" + ` rejects every event. Keep the schema as published.`,
}
