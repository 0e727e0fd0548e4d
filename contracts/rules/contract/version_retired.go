package contract

import "github.com/evctl/evctl"

// VersionRetired is a retired version that a contract consumes.
var VersionRetired = evctl.Rule{
	ID:       "contract/version-retired",
	Severity: evctl.Error,
	Doc: `A contract consumes a retired version.

New schemas are not compared with retired versions, so this consumer may be unable to read future events.

Move the consumer to an active version. If the version was retired by mistake, remove it from ` + "`retired`" + ` in the subject's
` + "`subject.yaml`" + `, and changes are compared with it again.`,
}
