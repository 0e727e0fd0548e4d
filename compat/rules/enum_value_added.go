package rules

import "github.com/evctl/evctl"

// EnumValueAdded is an enum value that old readers do not know.
var EnumValueAdded = evctl.Rule{
	ID:       "compat/enum-value-added",
	Severity: evctl.Error,
	Doc: `An enum has a new value that published readers do not know.

Old readers fail on the first event with the new value. An enum can grow only if
every version tells readers how to handle unknown values. In Avro, give the enum
itself a default (a field default does not help). In JSON Schema, use ` + "`type: string`" + `
with ` + "`x-extensible-enum`" + ` instead of ` + "`enum`" + `. In binary Protobuf, the open enums of
proto3 keep an unknown number; ProtoJSON carries the name, which old readers reject
or drop.`,
}
