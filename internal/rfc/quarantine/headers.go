package quarantine

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/syntax/ceheader"
)

// IDHeaders lists the headers in which an outbox's publisher repeats the id of an event.
func IDHeaders() []string { return []string{"id", "event_id"} }

// NamesEvent reports whether a header holds the id of its event: one of [IDHeaders], or that of a CloudEvent.
func NamesEvent(key string) bool {
	return ceheader.Is(key, "id") || slices.Contains(IDHeaders(), strings.ToLower(key))
}

// HeaderUUID returns the UUID that a header's value is, in lower case and without quotes, or "".
func HeaderUUID(value []byte) string {
	if id := strings.ToLower(strings.Trim(string(value), `"`)); guid.Valid(id) {
		return id
	}
	return ""
}
