package rules

import "github.com/evctl/evctl"

// CountFromOne is the rule envelope/count-from-one.
var CountFromOne = evctl.Rule{
	ID:       "envelope/count-from-one",
	Severity: evctl.Error,
	Doc: `A version or an epoch is less than 1.

schema_version, aggregate_version and writer_epoch start at 1. Zero usually means that the field was never set. A
consumer whose high-water mark starts at zero treats such an event as already applied, and drops it. Set the field in
the producer.`,
}
