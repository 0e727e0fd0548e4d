package rules

import "github.com/evctl/evctl"

// StringValidationChanged is a string that only one side checks to be UTF-8.
var StringValidationChanged = evctl.Rule{
	ID:       "compat/string-validation-changed",
	Severity: evctl.Warning,
	Doc: `Only one version of a Protobuf string field requires valid UTF-8.

proto3 validates strings, proto2 does not, and editions choose with
features.utf8_validation. A writer that does not validate may write bytes that make
a validating reader reject the whole event. Make sure that all strings written so
far are UTF-8, or add a ` + "`bytes`" + ` field with a new number.`,
}
