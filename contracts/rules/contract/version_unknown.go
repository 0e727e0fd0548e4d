package contract

import "github.com/evctl/evctl"

// VersionUnknown is a version that a contract consumes and nobody published.
var VersionUnknown = evctl.Rule{
	ID:       "contract/version-unknown",
	Severity: evctl.Error,
	Doc: `A contract consumes a version that is not published.

The declared versions determine which consumers a change breaks and when a version can be retired. A version that does
not exist gives the consumer no protection.

List the versions that the consumer's code reads; ` + "`evctl registry ls`" + ` shows the published ones. Event types that are not
in this registry are assumed to belong to another one and are not checked.`,
}
