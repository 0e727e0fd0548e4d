package rules

import "github.com/evctl/evctl"

// TypeNarrowed is a type that the new schema no longer allows.
var TypeNarrowed = evctl.Rule{
	ID:       "compat/type-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema allows fewer types than the published one.

New readers fail on old events that use a removed type, whether they come from a
topic, an archive or a replay. Keep the type in the list, as deprecated, until no
such events are replayed.

Declaring a property where published writers could write any value also narrows its
type. Under the strict policy this applies to every open object; under the lenient
policy, to an object that declared no properties.`,
}
