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
with ` + "`x-extensible-enum`" + ` instead of ` + "`enum`" + `.

An open Protobuf enum (proto3, or editions by default) keeps an unknown number, and a
ProtoJSON parser that ignores unknown fields drops an unknown name. The finding is
therefore a warning under the lenient policy. It is an error under the strict policy,
for closed readers, for a closed enum, and for an enum that a required field holds.
At level wire, only a closed enum is an error.`,
}
