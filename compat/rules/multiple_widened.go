package rules

import "github.com/evctl/evctl"

// MultipleWidened is a multipleOf that more numbers meet.
var MultipleWidened = evctl.Rule{
	ID:       "compat/multiple-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows numbers that are not the multiples that published readers require.

For example, a reader that requires whole cents rejects a tenth of a cent. Keep
` + "`multipleOf`" + ` as published, and put the new data
in a new optional property.`,
}
