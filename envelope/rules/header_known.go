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

The finding is an error if the registry was asked and does not know the id. A configured severity applies in every case.

Two kinds of record pass with a warning if no registry can be asked, or if the registry of a producer with a bundle is down:

- A JSON event or a CloudEvent, if the source has no id for its schema. Such a JSON event is counted as unchecked.
- A producer's record on a topic that names a subject, if a bundled version of that subject accepts the record.

For any other record without an envelope on a topic that has options, the finding is an error. To check every id, give
the producer the registry option beside its bundle. To refuse all unknown ids, set the rule to error.

A GUID is the MD5 hash of the text that the registry stores. evctl needs the registry for the GUID of a schema with
references, metadata or rules, and for a Protobuf file that the registry has reformatted.

| Header | Bytes | evctl looks it up in |
|---|---|---|
| Confluent id | ` + "`00`" + `, an id, then for Protobuf the message indexes | the remote registry at ` + "`registry.url`" + ` |
| Confluent GUID | ` + "`01`" + ` and a GUID, as a prefix or in the record header ` + "`__value_schema_id`" + ` | the local schemas, or ` + "`registry.url`" + ` |
| Avro single object | ` + "`c3 01`" + ` and a fingerprint | the local schemas |
| AWS Glue | ` + "`03`" + `, the compression, a UUID, then for Protobuf the message's position | the remote registry at ` + "`registry.glue`" + ` |`,
}
