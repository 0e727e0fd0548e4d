package rules

import "github.com/evctl/evctl"

// NewMajorVersion reports the first version of a new major version.
var NewMajorVersion = evctl.Rule{
	ID:       "registry/new-major-version",
	Severity: evctl.Warning,
	Doc: `A file starts a new major version, which is not compared with earlier ones.

Where files are named like ` + "`2.1.0`" + ` or ` + "`1-0-2`" + `, each major (or MODEL) version is a
subject of its own. Consumers of an earlier major version cannot be expected to read
the new events: publish both until every consumer has moved. If the change is
compatible, give it the next minor version instead.

The same holds for ` + "`order.v2.json`" + ` beside ` + "`order.v1.json`" + ` or ` + "`order.json`" + ` if one is edited in place,
and for a ` + "`latest`" + ` file that becomes the copy of another major version.

A backport, such as ` + "`1.0.1`" + ` after ` + "`1.1.0`" + `, is compared with all published versions. Once the
backport is merged, the later versions get higher numbers.`,
}
