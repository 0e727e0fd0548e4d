package rules

import "github.com/evctl/evctl"

// PackageChanged is a Protobuf file in another package.
var PackageChanged = evctl.Rule{
	ID:       "compat/package-changed",
	Severity: evctl.Error,
	Doc: `The package of a Protobuf schema changed.

The package is part of every message's full name. google.protobuf.Any, registries
and generated code all look up types by that name. Publish a new package under a new
subject.`,
}
