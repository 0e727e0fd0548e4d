package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// PayloadMismatch is a producer's Go type that disagrees with the schema of its event.
var PayloadMismatch = evctl.Rule{
	ID:       "lint/payload-mismatch",
	Severity: evctl.Error,
	Doc: `The Go type of an event's payload disagrees with the schema version that the event names.

The type writes a name that the schema lacks, never writes a required name, or writes another JSON type. A renamed struct
tag changes no schema, so no compatibility check sees it. After the deploy the validator refuses every event, or
consumers read an empty field.

Correct the field, or add a schema version that has it and name that version in the envelope.
See [Go types](https://github.com/evctl/evctl/blob/main/docs/guides/go-types.md).`,
}

// checkPayloadMismatch reports nothing: lint has no schemas, so the gate compares its facts.
func checkPayloadMismatch(*link.Program, func(evctl.Finding, link.Confidence)) {}
