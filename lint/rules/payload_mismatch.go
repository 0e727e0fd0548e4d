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
See [Go types](https://github.com/evctl/evctl/blob/main/docs/reference/go-types.md).

## How lint finds the payload

Lint follows a payload through functions, generics, closures, interfaces, fields, setters, options, slices, iterators and
the dependencies that it reads. It also follows bytes that the standard library copies, trims, decompresses or decodes from base64.
If an interface may hold several types, lint compares each type. Each caller of a helper such as
` + "`newEvent(\"order.paid\", 2, paid)`" + ` is judged separately.

The name of a setting or a type matches a subject that has the same words, if there are at least two. Words such as ` + "`event`" + `,
` + "`payload`" + `, ` + "`topic`" + ` and ` + "`queue`" + ` are ignored. So ` + "`OrderCreatedEvent`" + `, ` + "`order.Created`" + `, ` + "`cfg.Topics.OrderCreated`" + ` and
` + "`ORDER_CREATED_TOPIC`" + ` all name ` + "`order.created`" + `.

A topic in a field or a package variable counts as constant if the program stores only one constant there.
The default beside ` + "`os.Getenv`" + ` counts as that constant.

If a struct has a ` + "`payload`" + `, ` + "`data`" + `, ` + "`body`" + `, ` + "`detail`" + ` or ` + "`event`" + ` object that the schema does not list, lint takes the struct for
your own envelope and compares that object. A struct with ` + "`event_type`" + ` and ` + "`payload`" + ` is followed even if it reaches no
client, unless it is only an HTTP response.

In an outbox row, the body is the column or field that is named for a payload, a body, data or content. Without such a name,
the body is the value that comes from ` + "`json.Marshal`" + `. Columns for the aggregate, the status, ids and headers never name the event.`,
}

// checkPayloadMismatch reports nothing: lint has no schemas, so the gate compares its facts.
func checkPayloadMismatch(*link.Program, func(evctl.Finding, link.Confidence)) {}
