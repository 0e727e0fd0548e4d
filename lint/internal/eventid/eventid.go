// Package eventid lists the fields and headers in which an event's id travels.
// The catalogue's data files list the functions that set an id, with the notes sets and id-field.
package eventid

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// IdentifiesMessage reports whether a broker or a consumer recognises a repeated message by a field or header.
// A field called ID has its struct's name in front, as in Envelope.ID.
func IdentifiesMessage(name string) bool {
	if containsAny(name, "trace", "correlation", "causation", "parent", "previous", "original", "last", "reply") {
		return false
	}
	ends := []string{
		"messageid", "messageuuid", "msgid", // Service Bus and AMQP, Watermill, JetStream
		"deduplicationid", "deduplicationkey", "dedupid", "dedupkey", // SQS, SNS
		"idempotencykey", "envelopeid", "outboxid", "eventbaseid", "eventmetaid",
	}
	plain := normalize(name)
	return catalog.IsEventID(name) || slices.ContainsFunc(ends, func(end string) bool { return strings.HasSuffix(plain, end) })
}

// MayIdentifyMessage reports whether a field or header may identify either the event or an entity.
func MayIdentifyMessage(name string) bool {
	return slices.Contains([]string{"id", "uuid", "uid", "guid", "xid", "rowid", "seq", "sequence", "sequencenumber"}, normalize(name))
}

// HoldsHeaders reports whether a field of a message holds its headers.
func HoldsHeaders(name string) bool {
	return containsAny(name, "header", "meta", "attribute", "properties")
}

// HoldsBody reports whether a field of a message holds the payload or an envelope.
func HoldsBody(name string) bool {
	names := []string{"value", "values", "body", "messagebody", "message", "data", "payload", "detail", "event", "envelope", "base", "content", "entries"}
	return slices.Contains(names, normalize(name))
}

// normalize gives Message-Id, message_id and Message.ID one spelling.
func normalize(name string) string {
	isSeparator := func(r rune) bool { return strings.ContainsRune("-_. ", r) }
	return strings.ToLower(strings.Join(strings.FieldsFunc(name, isSeparator), ""))
}

func containsAny(name string, words ...string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}
