// Package envelope validates events against the event envelope, version 1 or 2, and
// against the payload schema that each event names.
//
// A producer creates a [Validator] at startup, and calls Validate on the bytes that it
// is about to insert into its outbox. A consumer calls ValidateAs with the schema that
// it reads with. Tools that read files use a [Checker]: Check validates one event, and
// ReadStream validates a stream, including order, gaps, redeliveries and stale
// writers. All findings belong to the rules in package envelope/rules. [Envelope] is
// the envelope as a Go type, and [Schema] returns its JSON Schema.
//
// A Validator accepts a valid event directly from its bytes, without parsing it into a
// tree. An invalid event is parsed only when its findings are requested.
//
// [Options.Mode] selects whether a Validator rejects invalid events or only reports
// them to an observer. Packages envelope/franz, envelope/httpguard and envelope/serve
// use a Validator in a Kafka client, an HTTP handler and a socket server.
//
// The package enforces both sides of the lenient policy. A producer may write only the
// fields that its schema declares. A consumer ignores the fields that its schema does
// not declare, and validates the rest.
//
// Avro and Protobuf payloads are base64 strings, with or without a wire header (see
// envelope/wire). Their bytes are validated but not decoded. The build tag
// evctl_json_only omits support for both: such payloads are then reported as
// unchecked, which is an error.
//
// With [CloudEvents].Accept, the package also validates CloudEvents 1.0: their attributes,
// and their data against the schema that they name. They are parsed into a tree.
//
// The package gets schemas only from an [evctl.Source]. It publishes nothing, and
// writes no files except the temporary files of [Checker.Forks].
package envelope
