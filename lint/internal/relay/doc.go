// Package relay analyses outbox relays: the statements that read an outbox,
// the marks that take a row out of the relay's view, and their order relative to
// the publish.
package relay
