package rules

import "github.com/evctl/evctl"

// PayloadLogicalValue is the rule envelope/payload-logical-value.
var PayloadLogicalValue = evctl.Rule{
	ID:       "envelope/payload-logical-value",
	Severity: evctl.Warning,
	Doc: `An Avro or Protobuf payload is well-formed, but has a value that the specification of its type forbids.

Consumers fail when they convert such a value. In Avro, the rule covers a uuid that is not in the form of RFC 4122, a decimal
that has no bytes or more digits than its precision, and a time-millis or time-micros outside one day. In Protobuf, it covers
a Timestamp outside the years 1 to 9999, a Duration beyond 10,000 years, and nanos that are out of range or have the wrong sign.
Fix the producer. For a value that may be missing, write null in Avro, and leave the field unset in Protobuf.

Only writers are checked. The rule is an error in evctl validate and in the bundles that evctl bundle writes, unless evctl.yaml
sets its severity. With an older bundle or another source, a Validator logs and counts a warning until Options.Rules raises the rule.`,
}
