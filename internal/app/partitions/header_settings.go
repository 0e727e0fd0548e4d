package partitions

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/ceheader"
)

// HeaderSettings are the user's statement of how a sink has changed the headers of each record.
// Nothing else is undone, because a producer may itself send base64, or a wrong attribute.
// A replay's checkpoint stores the JSON form.
type HeaderSettings struct {
	Converter string `json:"header_converter,omitempty"` // one of [HeaderConverters]; empty if not stated
	// Inserted names the headers that transforms have appended behind the converter; nil if not stated.
	// A name ends in ? if only some records have got the header.
	Inserted []string `json:"inserted_headers,omitempty"`
}

const (
	simpleConverter = "simple" // SimpleHeaderConverter, the default, parses numbers and times
	stringConverter = "string"
	bytesConverter  = "bytes" // ByteArrayConverter gives base64 in a column of text
)

// HeaderConverters lists the values of [HeaderSettings.Converter].
func HeaderConverters() []string { return []string{simpleConverter, stringConverter, bytesConverter} }

// ParseInserted checks the list of names as the user typed it, and sorts it. The word none is the empty list.
func (s *HeaderSettings) ParseInserted() error {
	for i, name := range s.Inserted {
		s.Inserted[i] = strings.TrimSpace(name)
	}
	switch slices.Sort(s.Inserted); {
	case s.Inserted == nil:
	case s.Converter == "":
		return usage.Errorf(converterHint, "--inserted-headers requires --header-converter")
	case len(s.Inserted) == 0 || indexOfName(s.Inserted, "") >= 0:
		return usage.Errorf("write NAME,NAME or none", "--inserted-headers has an empty name")
	case slices.Equal(s.Inserted, []string{"none"}):
		s.Inserted = []string{}
	}
	return nil
}

// String returns the flags that state the settings, or "".
func (s HeaderSettings) String() (flags string) {
	if s.Converter != "" {
		flags = "--header-converter " + s.Converter
	}
	if s.Inserted != nil {
		flags += " --inserted-headers " + cmp.Or(strings.Join(s.Inserted, ","), "none")
	}
	return flags
}

// undo turns a row's stored headers into the producer's, in place. Parsed is true if it has restored attributes.
func (s HeaderSettings) undo(stored []kafka.Header) (headers []kafka.Header, parsed bool, doubt Doubt) {
	headers, doubt = s.withoutInserted(stored)
	doubt = doubt.or(s.doubtOf(headers))
	parsed = s.Converter == simpleConverter && ceheader.Value(headers, "specversion") == "1"
	for i, h := range headers {
		switch {
		case s.Converter == bytesConverter:
			if value := decoded(h.Value); len(value) > 0 {
				headers[i].Value = value
			}
		case parsed && ceheader.Is(h.Key, "specversion") && string(h.Value) == "1":
			headers[i].Value = []byte("1.0")
		case parsed && ceheader.Is(h.Key, "time"):
			headers[i].Value = restoredTime(h.Value)
		}
	}
	return headers, parsed, doubt
}

// withoutInserted takes the inserted headers off the end of a row. A header that only some records have got
// may be the producer's, and so stays unless its encoding shows otherwise.
func (s HeaderSettings) withoutInserted(stored []kafka.Header) (headers []kafka.Header, doubt Doubt) {
	headers, left := slices.Clone(stored), slices.Clone(s.Inserted)
	for at, h := range slices.Backward(stored) {
		i := indexOfName(left, h.Key)
		if i < 0 {
			break
		}
		if !isOptional(left[i]) || s.Converter == bytesConverter && looksPlain(h.Value) {
			headers = slices.Delete(headers, at, at+1)
		} else if s.Converter != bytesConverter {
			doubt = doubt.or(ambiguous(h.Key, "name it without ? if every record of the topic has got it; "))
		}
		left = slices.Delete(left, i, i+1)
	}
	if left = slices.DeleteFunc(left, isOptional); len(left) > 0 {
		return stored, s.contradicted("a record does not end in the inserted header %.50q", left[0])
	}
	return headers, doubt
}

func isOptional(inserted string) bool { return strings.HasSuffix(inserted, "?") }

func indexOfName(inserted []string, key string) int {
	return slices.IndexFunc(inserted, func(name string) bool { return strings.TrimSuffix(name, "?") == key })
}

// undoInMap is undo for a typed map, which needs no converter, has no order, and keeps the last value of a name.
func (s HeaderSettings) undoInMap(stored []kafka.Header) (headers []kafka.Header, doubt Doubt) {
	for _, h := range stored {
		i := indexOfName(s.Inserted, h.Key)
		if i >= 0 {
			doubt = doubt.or(ambiguous(h.Key, ""))
		}
		if i < 0 || isOptional(s.Inserted[i]) || knownName(h.Key) != "" {
			headers = append(headers, h)
		}
	}
	return headers, doubt
}

// decoded returns nil for a value that is not base64.
func decoded(value []byte) []byte {
	if b, err := fromBase64(value); err == nil {
		return b
	}
	return nil
}

// restoredTime undoes the default converter, which turns a time with milliseconds into a number, or at midnight into a date.
func restoredTime(value []byte) []byte {
	at, err := time.Parse(time.DateOnly, string(value))
	if millis, noNumber := strconv.ParseInt(string(value), 10, 64); noNumber == nil {
		at, err = time.UnixMilli(millis), nil
	}
	if err != nil {
		return value
	}
	return at.UTC().AppendFormat(nil, "2006-01-02T15:04:05.000Z")
}
