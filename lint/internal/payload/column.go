package payload

import (
	"slices"
	"strings"
)

// A column is the name of an outbox column or of a model's field, in lower case and without underscores.
// The name is empty if it is not known.
type column string

func columnNamed(name string) column {
	return column(strings.ToLower(strings.ReplaceAll(name, "_", "")))
}

func (c column) contains(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(string(c), word) })
}

// isMetadata reports whether a column holds neither the event nor its name.
func (c column) isMetadata() bool {
	isID := strings.HasSuffix(string(c), "id")
	return isID || c.contains("header", "meta", "trace", "context", "attribute", "status", "state", "aggregate", "entity")
}

func (c column) isBody() bool {
	return c.contains("payload", "body", "data", "content") && !c.isMetadata()
}

func (c column) isEventType() bool { return c.contains("type", "name", "event", "kind") }

func (c column) isTopic() bool {
	return c.contains("topic", "subject", "routing", "destination", "channel", "queue", "stream")
}
