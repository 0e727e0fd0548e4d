package rules

import "github.com/evctl/evctl"

// AdditionalPropertiesOpened is an object that takes undeclared properties which published readers refuse.
var AdditionalPropertiesOpened = evctl.Rule{
	ID:       "compat/additional-properties-opened",
	Severity: evctl.Error,
	Doc: `The new schema allows undeclared properties that published readers reject.

A reader whose schema is closed fails on the first event with such a property. Keep
the object as it was published.`,
}
