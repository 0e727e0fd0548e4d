package rules

import "github.com/evctl/evctl"

// JSONFormatChanged is a type that no longer promises to be writable as ProtoJSON.
var JSONFormatChanged = evctl.Rule{
	ID:       "compat/json-format-changed",
	Severity: evctl.Error,
	Doc: `A Protobuf type no longer guarantees that it can be written as ProtoJSON.

With json_format = LEGACY_BEST_EFFORT (and in proto2), two fields or values can have
the same JSON name, and a reader then sees only one of them. Keep json_format =
ALLOW.`,
}
