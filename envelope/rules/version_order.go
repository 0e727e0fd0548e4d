package rules

import "github.com/evctl/evctl"

// VersionOrder is the rule envelope/version-order.
var VersionOrder = evctl.Rule{
	ID:       "envelope/version-order",
	Severity: evctl.Error,
	Doc: `A version of an aggregate arrived after a higher version.

The event was not seen earlier in the stream, so it is out of order and not a redelivery. Consumers that apply only the
next version stop at the gap, and consumers with a high-water mark drop the late event. Publish each aggregate from one
process at a time, keyed by aggregate id, and wait for each acknowledgement or use an idempotent producer.

It is a warning if the versions that one partition skips are in another, as after partitions were added to the topic.`,
}
