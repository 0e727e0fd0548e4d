package rules

import "github.com/evctl/evctl"

// FieldEmpty is the rule envelope/field-empty.
var FieldEmpty = evctl.Rule{
	ID:       "envelope/field-empty",
	Severity: evctl.Error,
	Doc: `An identifying field of the envelope is empty.

Events are grouped by aggregate_type and aggregate_id, and the aggregate id is the record key. All events with an empty
id share one partition, and their order is meaningless. With an empty producer or origin_region, the event cannot be
traced to its source. Set the field where the event is built.`,
}
