// Package evctl holds the types that evctl's packages share. evctl checks event schemas,
// events, and the services that produce and consume them.
//
// Most programs start in another package:
//
//   - To validate and produce events, call [github.com/evctl/evctl/envelope.NewValidator].
//   - For idempotency keys, an outbox and an inbox on PostgreSQL, use the library
//     [github.com/evctl/evctl/pavedroad].
//   - To run `evctl check` from Go, call [github.com/evctl/evctl/ci.Run].
//
// The file docs/api.md lists all supported packages. A package whose first sentence says
// "internal to evctl" keeps working, but is not recommended.
//
// # Shared types
//
// A [Schema] is one version of one event type, a [Change] is a new version beside the
// published versions, and a [Finding] is the report of a rule. A [Source] lists the
// published versions, and a [Decider] decides whether they can read one another's events.
//
// The package parses nothing, reads no file and opens no connection; it imports
// nothing else of this module.
package evctl
