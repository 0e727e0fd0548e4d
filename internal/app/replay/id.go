package replay

import (
	"bytes"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/syntax/ceheader"
)

// uuidLength is that of the standard form, which is the only one in a quarantine list.
const uuidLength = 36

// publisherID returns the id that an outbox's publisher adds, or "" unless all such headers have one UUID.
func publisherID(r kafka.Record) (id string) {
	for _, h := range r.Headers {
		if !named(h, quarantine.IDHeaders()...) || len(h.Value) == 0 {
			continue
		}
		value := quarantine.HeaderUUID(h.Value)
		if value == "" || id != "" && id != value {
			return ""
		}
		id = value
	}
	return id
}

// showsID reports without parsing that a record's id is a UUID in the standard form, which a search
// of its bytes finds. It may report false for such a record.
func showsID(r kafka.Record, text []byte) bool {
	binary := ceheader.Value(r.Headers, "id")
	switch {
	case binary != "" && !guid.Valid(binary):
		return false
	case bytes.Contains(text, []byte(`"event_id"`)):
		return guid.Valid(leadingText(text, `"event_id"`))
	case bytes.Contains(text, []byte(`"specversion"`)):
		return leadingText(text, `"specversion"`) != "" && guid.Valid(leadingText(text, `"id"`))
	}
	return binary != "" || publisherID(r) != ""
}

// leadingText returns the string value of an object's member that precedes all nested objects, or "". The name
// must not occur again, since the last repeat counts.
func leadingText(text []byte, quotedName string) string {
	const space = " \t\r\n"
	before, after, _ := bytes.Cut(text, []byte(quotedName))
	before, isObject := bytes.CutPrefix(bytes.TrimLeft(before, space), []byte("{"))
	after, isName := bytes.CutPrefix(bytes.TrimLeft(after, space), []byte(":"))
	after, isString := bytes.CutPrefix(bytes.TrimLeft(after, space), []byte(`"`))
	if !isObject || !isName || !isString || bytes.IndexByte(before, '{') >= 0 || bytes.Contains(after, []byte(quotedName)) {
		return ""
	}
	value, _, _ := bytes.Cut(after, []byte(`"`))
	return string(value)
}
