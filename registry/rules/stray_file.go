package rules

import "github.com/evctl/evctl"

// StrayFile reports: a schema file in a subject's folder has no version for a name.
var StrayFile = evctl.Rule{
	ID:       "registry/stray-file",
	Severity: evctl.Warning,
	Doc: `A schema file in a subject's folder is not named like a version.

Versions are named like ` + "`" + `3.json` + "`" + `, ` + "`" + `v3.json` + "`" + `, ` + "`" + `2.1.0.json` + "`" + ` or ` + "`" + `1-0-2` + "`" + `. Any other schema file
in the folder is checked only if a version refers to it. Rename the file, or move it
out of the registry.`,
}
