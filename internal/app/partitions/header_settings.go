package partitions

import (
	"bytes"
	"encoding/base64"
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
	case len(s.Inserted) == 0 || s.Inserted[0] == "":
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
	if len(s.Inserted) > 0 {
		flags += " --inserted-headers " + strings.Join(s.Inserted, ",")
	}
	return flags
}

// undo turns a row's stored headers into the producer's, in place. Parsed is true if it has restored attributes.
func (s HeaderSettings) undo(stored []kafka.Header) (headers []kafka.Header, parsed bool, doubt Doubt) {
	sent := max(len(stored)-len(s.Inserted), 0)
	if !slices.Equal(sortedNames(stored[sent:]), s.Inserted) {
		return stored, false, s.contradicted("a record does not end in the inserted headers")
	}
	headers = stored[:sent]
	doubt = s.doubtOf(headers)
	parsed = s.Converter == simpleConverter && ceheader.Value(headers, "specversion") == "1"
	for i, h := range headers {
		switch {
		case s.Converter == bytesConverter:
			if decoded := decoded(h.Value); len(decoded) > 0 {
				headers[i].Value = decoded
			}
		case parsed && ceheader.Is(h.Key, "specversion") && string(h.Value) == "1":
			headers[i].Value = []byte("1.0")
		case parsed && ceheader.Is(h.Key, "time"):
			headers[i].Value = restoredTime(h.Value)
		}
	}
	return headers, parsed, doubt
}

func sortedNames(headers []kafka.Header) (names []string) {
	for _, h := range headers {
		names = append(names, h.Key)
	}
	slices.Sort(names)
	return names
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

// compare returns a doubt if another converter would have turned an archived header into the topic's.
func (s HeaderSettings) compare(archived, sent []kafka.Header) Doubt {
	encodes := func(text, value []byte) bool { return string(text) == base64.StdEncoding.EncodeToString(value) }
	for _, a := range archived {
		right, misread := false, false
		for _, h := range sent {
			if h.Key == a.Key {
				parsed := ceheader.Is(a.Key, "specversion") && string(a.Value) == "1" && string(h.Value) == "1.0"
				right = right || bytes.Equal(a.Value, h.Value)
				misread = misread || parsed || encodes(a.Value, h.Value) || encodes(h.Value, a.Value)
			}
		}
		if s.Converter != "" && misread && !right {
			return s.contradicted("header %.50q has another encoding in the topic", a.Key)
		}
	}
	return Doubt{}
}
