// Package compat decides whether the versions of an event type can read one
// another's events, for JSON Schema, Avro and Protobuf alike.
//
// Call [New] once and [Decider.Decide] for each change; [Decider.Batch] answers
// a stream of cases. The engines below this package, one a format, know two
// versions at a time; this package knows modes, histories and the merging of
// what several versions have to say.
//
// It fetches nothing: schemas and all they refer to come with the change. It
// applies no exception and no baseline, and it prints nothing.
//
// Avro follows the resolution rules of the specification, all reasons, with a datum and its bytes.
// Protobuf compares descriptors structurally and answers wire, JSON, value and source apart.
//
// Each engine lays a schema out as the places of an event that its parts describe. A field that a
// consumer declares to read is followed through that outline, and a finding hits the consumer if
// it points at, above or below the field, in the version that the consumer reads or the new one.
//
// A version is compiled once per process, whatever its file is called, and stays compiled while it
// is compared. Verdicts are kept on disk (internal/files/diskcache), and so are the compiled forms
// of a JSON Schema's history, 64 versions to an entry, which share their nodes. A history is
// filtered by its forms first: only the newest version and those that are not proved compatible
// are parsed, for their reasons.
//
// A published state that never loaded is skipped (compat/loaded.go). The gate then adds the states
// of that version that did load (ci/internal/schemas). A state with a fault that common libraries
// accept, such as a duplicate key, is compared.
//
// Outside the decidable part, or over budget, the verdict is undecided, names the keyword and the
// path, and does not pass.
//
// The key of a cached verdict is a hash of both schemas, their references, the settings and the
// build of evctl. Undecided verdicts are never cached.
//
// A change that breaks both directions is one finding with the direction FULL, and its sides hold
// the message, versions and witness of each direction. A keyword that is both narrowed and widened
// is reported under the rule for narrowing. A finding that breaks several versions has the witness
// for the newest. A batch instead lists one reason for each direction and version.
//
// A break in a referenced subject is reported at the reference, and the witness records that
// reference as via.
package compat
