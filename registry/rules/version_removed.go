package rules

import "github.com/evctl/evctl"

// VersionRemoved reports: a published version is gone.
var VersionRemoved = evctl.Rule{
	ID:       "registry/version-removed",
	Severity: evctl.Error,
	Doc: `A published version was removed.

Events written with it are still in topics, archives and outboxes, and a replay needs
it. Restore the file. To leave a version out of comparisons, retire it with
` + "`" + `evctl registry retire` + "`" + `. If the removal is intended, record it with
` + "`" + `evctl accept --reason TEXT` + "`" + `.

A file that was edited in place is also reported if it returns after its project has moved.
Restore the file at its former path first, with an entry in evctl.yaml.`,
}
