package rules

import "github.com/evctl/evctl"

// SchemaRefAgrees is the rule envelope/schema-ref-agrees.
var SchemaRefAgrees = evctl.Rule{
	ID:       "envelope/schema-ref-agrees",
	Severity: evctl.Error,
	Doc: `schema_ref does not match event_type and schema_version.

schema_ref must be exactly registry/event_type@schema_version. If the fields disagree, different consumers read the
payload with different schemas. Derive all three fields from one constant.

The rule also reports a CloudEvent whose dataschema belongs to another subject than its type or the command names.`,
}
