package rules

import "github.com/evctl/evctl"

// WriterEmpty is a writer that can write no event.
var WriterEmpty = evctl.Rule{
	ID:       "compat/writer-empty",
	Severity: evctl.Error,
	Doc: `The writer's schema allows no event, so compatibility cannot be decided.

Its constraints contradict each other, or it requires a property that it does not
allow. Such a schema is trivially compatible with every reader, so the comparison
counts as undecided. Fix the schema.

evctl check skips a published version that no event can satisfy. It compares the
repair with the other versions.`,
}
