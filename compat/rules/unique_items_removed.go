package rules

import "github.com/evctl/evctl"

// UniqueItemsRemoved is an array whose items may repeat, where published readers want them to differ.
var UniqueItemsRemoved = evctl.Rule{
	ID:       "compat/unique-items-removed",
	Severity: evctl.Error,
	Doc: `The new schema allows arrays with duplicate items, which published readers reject.

Old readers fail on the first array with a duplicate. Keep ` + "`uniqueItems`" + `.

Under the lenient policy, a new optional property of the items can also cause this:
old readers drop the property, and two items that differ only in that property
become equal.`,
}
