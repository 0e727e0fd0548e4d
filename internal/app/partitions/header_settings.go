package partitions

import (
	"cmp"
	"fmt"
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
	// Inserted names the headers that transforms have appended to every record; nil if not stated.
	Inserted []string `json:"inserted_headers,omitempty"`
	// SinkOnly names the headers that no producer sends, and that transforms have added to some or all records.
	SinkOnly []string `json:"sink_only_headers,omitempty"`
}

const (
	simpleConverter = "simple" // SimpleHeaderConverter, the default, parses numbers and times
	stringConverter = "string"
	bytesConverter  = "bytes" // ByteArrayConverter gives base64 in a column of text
)

// HeaderConverters lists the values of [HeaderSettings.Converter].
func HeaderConverters() []string { return []string{simpleConverter, stringConverter, bytesConverter} }

// ParseNames checks the lists of names as the user typed them, and sorts them. The word none is the empty list.
func (s *HeaderSettings) ParseNames() error {
	if err := cmp.Or(s.parseNames("--inserted-headers", &s.Inserted), s.parseNames("--sink-only-headers", &s.SinkOnly)); err != nil {
		return err
	}
	for _, name := range s.Inserted {
		if slices.Contains(s.SinkOnly, name) {
			return usage.Errorf("if no producer sends it, keep it in the second only", "header %q is in both --inserted-headers and --sink-only-headers", name)
		}
	}
	return nil
}

func (s *HeaderSettings) parseNames(flag string, list *[]string) error {
	names := *list
	for i, name := range names {
		names[i] = strings.TrimSpace(name)
	}
	switch slices.Sort(names); {
	case names == nil:
	case s.Converter == "":
		return usage.Errorf(converterHint, "%s requires --header-converter", flag)
	case len(names) == 0 || names[0] == "":
		return usage.Errorf("write NAME,NAME or none", "%s has an empty name", flag)
	case slices.Equal(names, []string{"none"}):
		*list = []string{}
	}
	return nil
}

// SameNames reports whether two settings leave out the same headers.
func (s HeaderSettings) SameNames(other HeaderSettings) bool {
	return slices.Equal(s.Inserted, other.Inserted) && slices.Equal(s.SinkOnly, other.SinkOnly)
}

// String returns the flags that state the settings, or "".
func (s HeaderSettings) String() (flags string) {
	if s.Converter != "" {
		flags = "--header-converter " + s.Converter
	}
	if s.Inserted != nil {
		flags += " --inserted-headers " + cmp.Or(strings.Join(s.Inserted, ","), "none")
	}
	if len(s.SinkOnly) > 0 {
		flags += " --sink-only-headers " + strings.Join(s.SinkOnly, ",")
	}
	return flags
}

func (s HeaderSettings) removeSinkOnly(r *kafka.Record) {
	for _, h := range r.Headers {
		if s.isSinkOnly(h) {
			r.Removed = append(r.Removed, h)
		}
	}
	r.Headers = slices.DeleteFunc(r.Headers, s.isSinkOnly)
}

// removeInserted takes the inserted headers off the end of those that removeSinkOnly has left.
func (s HeaderSettings) removeInserted(r *kafka.Record) Doubt {
	sent := max(len(r.Headers)-len(s.Inserted), 0)
	if !slices.Equal(sortedNames(r.Headers[sent:]), s.Inserted) {
		return s.contradicted("a record does not end in the inserted headers")
	}
	r.Headers, r.Removed = r.Headers[:sent], append(r.Removed, r.Headers[sent:]...)
	return Doubt{}
}

// undo turns the converter's values into the producer's, in place. Parsed is true if it has restored attributes.
func (s HeaderSettings) undo(headers []kafka.Header) (parsed bool, doubt Doubt) {
	doubt = s.doubtOf(headers)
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
	return parsed, doubt
}

func (s HeaderSettings) isSinkOnly(h kafka.Header) bool { return slices.Contains(s.SinkOnly, h.Key) }

func sortedNames(headers []kafka.Header) (names []string) {
	for _, h := range headers {
		names = append(names, h.Key)
	}
	slices.Sort(names)
	return names
}

// doubtOfMap judges a typed map, which needs no converter, has no order, and keeps the last value of a name.
func (s HeaderSettings) doubtOfMap(headers []kafka.Header) (doubt Doubt) {
	for _, h := range headers {
		if slices.Contains(s.Inserted, h.Key) {
			doubt = doubt.or(Doubt{fmt.Sprintf("the inserted header %.50q has replaced any that the producer sent", h.Key),
				"name it in --sink-only-headers instead if no producer sends it; otherwise only the topic has the producer's value", describesValue(h.Key)})
		}
	}
	return doubt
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
