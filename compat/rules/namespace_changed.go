package rules

import "github.com/evctl/evctl"

// NamespaceChanged is a named type in another namespace.
var NamespaceChanged = evctl.Rule{
	ID:       "compat/namespace-changed",
	Severity: evctl.Info,
	Doc: `A named type moved to another namespace.

Avro 1.12 resolves types by their unqualified names, so readers of both versions keep
working. Some implementations compare full names, at least within unions, and refuse
the data. An alias with the old full name lets all new readers read old events.
Keep the namespace, or add such an alias.`,
}
