package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// PayloadMismatch is a producer's type that disagrees with the schema of its event.
var PayloadMismatch = evctl.Rule{
	ID:       "lint/payload-mismatch",
	Severity: evctl.Error,
	Doc: `The type of an event's payload disagrees with the schema version that the event names.

The type writes a name that the schema lacks, never writes a required name, or writes another JSON type. A renamed struct
tag changes no schema, so no compatibility check sees it. After the deploy the validator refuses every event, or
consumers read an empty field.

Correct the field, or add a schema version that has it and name that version in the envelope.
See [Go types](https://github.com/evctl/evctl/blob/main/docs/reference/go-types.md).

A type may leave out optional names, but a change must not take a name away: see [Lost names](#lost-names).

Lint compares names and JSON types by the rules of ` + "`encoding/json`" + `. It follows nested structs, slices and maps, and the
schema's ` + "`$ref`" + `, ` + "`allOf`" + ` and alternatives.
A map whose keys are all constants is compared like a struct. Lint treats the libraries sonic, go-json, jsoniter and
segmentio/encoding like ` + "`encoding/json`" + `.

## How lint finds the event

Lint recognises a producer that builds an ` + "`envelope.Envelope`" + ` with a constant ` + "`EventType`" + ` and a ` + "`Payload`" + ` from
` + "`json.Marshal`" + `. If ` + "`SchemaVersion`" + ` is not a constant, lint compares the type with every version.

Without evctl's envelope, lint follows the body of each message that a known client library publishes. Lint skips the jobs
of a job queue, requests, replies, and bodies that are only forwarded. The event is the first of these that names exactly one subject:

1. a constant in the struct's ` + "`event_type`" + `, ` + "`event_name`" + `, ` + "`type`" + ` or ` + "`event`" + ` field;
2. a constant topic;
3. the name of the setting that holds the topic;
4. the name of the Go type.

If none of these names the event, the payload is undecided. A change that renames or removes one of its fields is
still reported.

A topic matches a subject that is called ` + "`TOPIC`" + ` or ` + "`TOPIC-value`" + `. It also matches a subject whose ` + "`subject.yaml`" + ` has that ` + "`topic`" + `.

If a producer sets the field ` + "`schema_version`" + ` to a constant, lint compares the Go type with that version. Otherwise lint uses
the newest version, and the result is undecided if only an older version fits.

Lint treats an insert into an outbox table like a publish, whether you use SQL, a query builder or an ORM. A constant in the
row names the event. A relay that sends the stored bytes has no payload of its own.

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
the body is the value that comes from ` + "`json.Marshal`" + `. Columns for the aggregate, the status, ids and headers never name the event.

## Lost names

A pull request and the hook compare each published type with its state before the change, by its ` + "`json`" + ` or ` + "`avro`" + ` tags.
A name is lost if its field is removed, renamed or tagged ` + "`\"-\"`" + `, at any depth.

| The JSON Schema or Avro schema that the type writes | Finding |
|---|---|
| still has the field | an error: keep the field, or remove it from the schema too |
| has lost the field too | none from lint; the compatibility check judges the removal |
| is not known, or leaves that object open | a warning |

If the code names no event, lint looks for the subject by the type's former fields. The type must have had all required names
of a version, or all names if none is required. That version must list at least two of the type's names, and more than two
thirds of them. Of several such subjects, lint takes the one with the fewest different names. A tie gets the warning.

A struct with ` + "`avro`" + ` tags counts as published if it reaches a client, or a library's function that is named like an encoder or
a publisher. Lint compares only lost names with an Avro schema.

Beside a lost name, a change does not repeat the undecided payloads of the base branch. ` + "`--all`" + ` lists them.

## Java and Kotlin

Lint compares the classes that Jackson encodes in the same way. It follows the body of each publish and of each outbox row
through messages, builders, ` + "`writeValueAsString`" + ` and your own wrappers. A topic may be a constant, or a property of the default
profile that reaches the code by ` + "`@Value`" + `, ` + "`@ConfigurationProperties`" + `, a Cloud Stream binding or a ` + "`@Channel`" + `.

If nothing names the event, write ` + "`// evctl:event order.paid`" + ` above the class. For a class without a schema,
` + "`evctl registry new order.paid --from-type com.example.OrderPaid`" + ` writes both the schema and that comment.

A mismatch is a warning unless ` + "`lint.jvm.strict`" + ` is set. A lost name is reported as in Go, with or without that key.
The base branch is not compiled, so lint reads the former names from the former text of the changed classes and of
` + "`application.yml`" + ` or ` + "`application.properties`" + `.

| Case | Result |
|---|---|
| a custom serializer, a mapper with unknown settings, a map, or another encoder such as Gson | undecided |
| a changed name that the text does not show, such as a constant in ` + "`@JsonProperty`" + ` | undecided |
| a field gets another class, a class loses its superclass, or an annotation such as ` + "`@JsonUnwrapped`" + ` changes | undecided |
| a publish sends another class, or code gives the mapper another naming strategy | compared with the schema only |
| the class that a consumer decodes, or an event that Spring Modulith or Debezium sends for you | not compared |

A pull request shows an undecided payload only if it changes the class's JSON, the schema, or the line that publishes.

## What a change checks

| The change touches | ` + "`evctl check`" + ` compares the payloads in |
|---|---|
| a struct | its package, and the packages that import it |
| a JSON Schema | the packages that have a payload of that event type, or of an unknown type |
| a contract | the contract's own module |

For a changed schema, lint searches the modules that import ` + "`envelope`" + ` or a broker's client, mention an outbox, or name the
event in a directive. ` + "`--all`" + ` compares everything.

Code belongs to the nearest ` + "`evctl.yaml`" + ` above it, so a nested project is compared with its own schemas and contracts.
If a change puts an existing Go file under a different ` + "`evctl.yaml`" + `, the base branch's configuration applies to that file
until the merge.`,
}

// checkPayloadMismatch reports nothing: lint has no schemas.
// evctl check makes the findings of this rule, from the payload types that lint records.
func checkPayloadMismatch(*link.Program, func(evctl.Finding, link.Confidence)) {}
