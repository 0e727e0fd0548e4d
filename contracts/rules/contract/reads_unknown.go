package contract

import "github.com/evctl/evctl"

// ReadsUnknown is a field that a contract reads and no version has.
var ReadsUnknown = evctl.Rule{
	ID:       "contract/reads-unknown",
	Severity: evctl.Error,
	Doc: `A contract lists a field under ` + "`reads`" + ` that is not in any version that it consumes.

` + "`reads`" + ` determines which breaking changes affect the consumer. If a field is misspelled, the real field can be removed
and the consumer is not reported as affected. Correct the field, or list a version that has the field.

A field is a JSON pointer into the event's payload, where ` + "`*`" + ` matches every array item and map key: ` + "`/items/*/sku`" + `. A
Protobuf field can be given by its name or its JSON name. If one entry of ` + "`consumes`" + ` lists several event types, its
fields apply to each of them; use separate entries for different fields.`,
}
