package rules

import "github.com/evctl/evctl"

// TypeRenamed is a record, enum or fixed type under another name.
var TypeRenamed = evctl.Rule{
	ID:       "compat/type-renamed",
	Severity: evctl.Error,
	Doc: `A named type was renamed.

Readers resolve named types by name, and refuse a record with another name even if
its fields are the same. Keep the name. An alias with the old name lets new readers
read old events, but does not help old readers.`,
}
