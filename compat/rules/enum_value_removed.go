package rules

import "github.com/evctl/evctl"

// EnumValueRemoved is an enum value that new readers no longer know.
var EnumValueRemoved = evctl.Rule{
	ID:       "compat/enum-value-removed",
	Severity: evctl.Error,
	Doc: `An enum value was removed, and old events may contain it.

New readers fail when they find the value in a topic, an archive or a replay. Keep
the value in the schema and mark it as deprecated. In Protobuf, reserve the number
and the name of a removed value; with both reserved, the finding is a warning.

If an Avro enum has a default, new readers do not fail: they see the default in place of
the removed symbol. The change that removes or renames the symbol gets a warning.`,
}
