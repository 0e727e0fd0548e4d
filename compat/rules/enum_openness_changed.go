package rules

import "github.com/evctl/evctl"

// EnumOpennessChanged is an enum that is open on one side and closed on the other.
var EnumOpennessChanged = evctl.Rule{
	ID:       "compat/enum-openness-changed",
	Severity: evctl.Warning,
	Doc: `A Protobuf enum is open in one version and closed in the other.

A reader with an open enum (proto3) keeps an unknown number. A reader with a closed
enum (proto2, or features.enum_type = CLOSED) treats the field as absent. Once the
enum gains a value, the two readers see different data in the same event.
Keep the enum open or closed, as it was published.`,
}
