package rules

import "github.com/evctl/evctl"

// HeaderAgrees is the rule envelope/header-agrees.
var HeaderAgrees = evctl.Rule{
	ID:       "envelope/header-agrees",
	Severity: evctl.Error,
	Doc: `The wire header and the envelope name different schemas.

A registry's serializer writes a schema id, GUID or Avro fingerprint before the event or its payload, or in the record
header ` + "`__value_schema_id`" + `. This must identify the schema named by event_type and schema_version. Otherwise a consumer
that uses the header and one that uses the envelope decode the same bytes differently. Serialize with the version that
the envelope names.

A mismatch is expected if the serializer uses a schema for the whole event, or if the events were mirrored from a
cluster with a different registry. In those cases, set the rule to off.`,
}
