package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// DecodedFieldMismatch is a consumer's field that no version of the event can fill.
var DecodedFieldMismatch = evctl.Rule{
	ID:       "lint/decoded-field-mismatch",
	Severity: evctl.Error,
	Doc: `A consumer decodes a field that no version of the event has, or that has another JSON type in every version.

A misspelled tag is no error for ` + "`encoding/json`" + `: the field keeps its zero value in every event. A field of another
type fails every event that has it. Names match in any letter case, as they do in ` + "`encoding/json`" + `.

Correct the field. If the payload is not meant to fill it, tag it ` + "`json:\"-\"`" + `. If the producer has added it, update the
schemas first. See [Go types](https://github.com/evctl/evctl/blob/main/docs/reference/go-types.md).

Lint recognises a consumer that decodes an envelope's ` + "`Payload`" + ` with ` + "`json.Unmarshal`" + ` or a ` + "`json.Decoder`" + `. Lint takes the
event type from ` + "`inbox.Options.Types`" + `, or from a comparison or a
` + "`switch`" + ` on ` + "`EventType`" + `. If several event types reach the decoder, each decoded field must be in the schema of at least one
of those types.

Without evctl's envelope, lint takes the event from the constants of a comparison or a ` + "`switch`" + ` around the decoder.
Failing that, lint takes the constant topic of the reader or the subscription.`,
}

// checkDecodedFieldMismatch reports nothing: lint has no schemas.
// evctl check makes the findings of this rule, from the payload types that lint records.
func checkDecodedFieldMismatch(*link.Program, func(evctl.Finding, link.Confidence)) {}
