package rules

import "github.com/evctl/evctl"

// GeneratedCodeChanged is a change that only generated code sees.
var GeneratedCodeChanged = evctl.Rule{
	ID:       "compat/generated-code-changed",
	Severity: evctl.Info,
	Doc: `A type, service or method that appears in generated code was removed or renamed.

Events do not carry the name, so readers are not affected. Programs compiled against
the new schema may fail to build. Keep the name, or update those programs. This is an error at level ` + "`source`" + `.`,
}
