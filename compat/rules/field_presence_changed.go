package rules

import "github.com/evctl/evctl"

// FieldPresenceChanged is a field of which one side cannot tell a zero from nothing.
var FieldPresenceChanged = evctl.Rule{
	ID:       "compat/field-presence-changed",
	Severity: evctl.Warning,
	Doc: `Only one version of a Protobuf field distinguishes zero from unset.

With ` + "`optional`" + ` (or features.field_presence = EXPLICIT), a zero is written. A reader
without explicit presence cannot distinguish that zero from an absent field. This is
harmless if consumers treat both alike, and gives wrong results if absence means "do
not change".
Keep the presence as published if a consumer depends on the difference.`,
}
