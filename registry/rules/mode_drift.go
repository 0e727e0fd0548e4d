package rules

import "github.com/evctl/evctl"

// ModeDrift reports: a subject's compatibility mode or policy became looser, or differs from the registry's.
var ModeDrift = evctl.Rule{
	ID:       "registry/mode-drift",
	Severity: evctl.Warning,
	Doc: `A subject's compatibility mode or policy was loosened, or differs from the registry's.

A looser mode lets later changes break consumers, so review it on its own. It takes
effect after the merge, and needs an exception if the base branch names approvers. If the
remote registry's mode is looser than the configured one, a schema that is registered
directly bypasses this check. If it is stricter, the registry refuses changes that
pass here. Set the same mode in both.`,
}
