package rules

import "github.com/evctl/evctl"

// DefaultChanged is a field whose default is another.
var DefaultChanged = evctl.Rule{
	ID:       "compat/default-changed",
	Severity: evctl.Warning,
	Doc: `The default value of a field changed.

Readers use the default for events written before the field existed, so old and new
readers see different values in the same event. Change a default only if such events
are no longer read. In Protobuf this is an error, because every absent field reads
as its default, whichever version wrote the event.`,
}
