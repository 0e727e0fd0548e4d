package parse

import "github.com/evctl/evctl"

// UnresolvedRef is a reference that leads nowhere.
var UnresolvedRef = evctl.Rule{
	ID:       "parse/unresolved-ref",
	Severity: evctl.Error,
	Doc: `The schema has a reference that cannot be resolved.

References resolve only inside the registry and the declared root, never over the
network. Check the name, and check that the file that declares it is listed among
the subject's references.`,
}
