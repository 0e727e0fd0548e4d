package rules

import "github.com/evctl/evctl"

// UniqueItemsAdded is an array whose items must all differ now.
var UniqueItemsAdded = evctl.Rule{
	ID:       "compat/unique-items-added",
	Severity: evctl.Error,
	Doc: `The new schema rejects arrays with duplicate items.

Old events may contain duplicates, and new readers reject them. Omit ` + "`uniqueItems`" + `,
and remove duplicates in the producer.`,
}
