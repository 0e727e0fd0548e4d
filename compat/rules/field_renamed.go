package rules

import "github.com/evctl/evctl"

// FieldRenamed is a field that keeps its number under another name.
var FieldRenamed = evctl.Rule{
	ID:       "compat/field-renamed",
	Severity: evctl.Error,
	Doc: `A Protobuf field was renamed and kept its number.

The binary encoding does not carry names and is not affected. JSON readers that
ignore unknown names see the field as absent. Keep the name. If no consumer reads
JSON, first merge ` + "`semantics: {protobuf: wire}`" + ` in ` + "`evctl.yaml`" + `: a change cannot loosen its own check.

A removed field's number that returns under another name is an error at every level.`,
}
