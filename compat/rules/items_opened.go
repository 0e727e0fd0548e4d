package rules

import "github.com/evctl/evctl"

// ItemsOpened is an array that takes items beyond those that published readers know.
var ItemsOpened = evctl.Rule{
	ID:       "compat/items-opened",
	Severity: evctl.Error,
	Doc: `The new schema allows additional array items that published readers reject.

Old readers fail on the first array that has such items after the listed ones. Keep
the schema of additional items as published.`,
}
