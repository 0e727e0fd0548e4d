package rules

import "github.com/evctl/evctl"

// HeaderKnown is the rule envelope/header-known.
var HeaderKnown = evctl.Rule{
	ID:       "envelope/header-known",
	Severity: evctl.Warning,
	Doc: `The wire header names an unknown schema.

The event was validated against the schema that its envelope names, but evctl could not check that the header names the
same schema. GUIDs and Avro fingerprints can be computed from local schema files; ids must come from the registry. Set
` + "`registry.url`" + ` or ` + "`registry.glue`" + ` so that evctl can look them up (` + "`evctl bundle`" + ` stores them in the bundle). If the ids
belong to a different registry, set the rule to off.

The finding is an error if the registry was asked and does not know the id, and for a record without an envelope on a
topic that has options. A configured severity applies in every case.

A record with an unknown id passes in only one case: no registry can be asked, and the source has no id for the
event's schema. The record must also be a JSON event or a CloudEvent. Such a JSON event is counted as unchecked. To refuse
these records, set the rule to error.

A GUID is the MD5 hash of the text that the registry stores. evctl needs the registry for the GUID of a schema with
references, metadata or rules, and for a Protobuf file that the registry has reformatted.`,
}
