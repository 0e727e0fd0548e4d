package rules

import "github.com/evctl/evctl"

// RefOutsideRoot reports: a schema refers to a file outside the declared root.
var RefOutsideRoot = evctl.Rule{
	ID:       "registry/ref-outside-root",
	Severity: evctl.Error,
	Doc: `A schema refers to a file outside the folders that it may use.

References stay inside the repository. They also stay inside ` + "`" + `root` + "`" + `, if the schema's
path declares one, and inside registry.dir, which is bundled for producers.
Move the file there, or list its folder under ` + "`" + `import-roots` + "`" + ` in evctl.yaml.`,
}
