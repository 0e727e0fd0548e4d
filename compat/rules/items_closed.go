package rules

import "github.com/evctl/evctl"

// ItemsClosed is an array that takes fewer items beyond those it lists.
var ItemsClosed = evctl.Rule{
	ID:       "compat/items-closed",
	Severity: evctl.Error,
	Doc: `The new schema rejects additional array items that old events may contain.

New readers reject old events whose array has such items after the listed ones. Keep
the schema of additional items as published.`,
}
