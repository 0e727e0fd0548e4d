package rules

import "github.com/evctl/evctl"

// UnionWidened is a choice of schemas that allows more than published readers take.
var UnionWidened = evctl.Rule{
	ID:       "compat/union-widened",
	Severity: evctl.Error,
	Doc: `An anyOf or oneOf allows values that published readers reject.

Old readers fail on the first event that matches only the new branch. Add an
optional property for the new form.`,
}
