package rules

import "github.com/evctl/evctl"

// FieldRequired is the rule envelope/field-required.
var FieldRequired = evctl.Rule{
	ID:       "envelope/field-required",
	Severity: evctl.Error,
	Doc: `A required field of the envelope is missing.

Consumers use the envelope to route, deduplicate and order events before they read the payload, so its fields must
always be present. Envelope version 2 also requires schema_ref, writer_epoch and origin_region, which consumers need
after a failover or a schema change. An event uses version 2 if it has any of these three fields, or if evctl.yaml
requires version 2. Set the field in the producer.`,
}
