package rules

import "github.com/evctl/evctl"

// AliasNeeded is a type or field that new readers find by an alias only.
var AliasNeeded = evctl.Rule{
	ID:       "compat/alias-needed",
	Severity: evctl.Info,
	Doc: `A named type or a field was renamed, with its old name as an alias.

The specification lets new readers use aliases to read old events, but not every
implementation does. Test the one that your consumers use.`,
}
