package partitions

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/syntax/ceheader"
)

// A Doubt says why the headers of a sink's file may not be the producer's. The zero value is no doubt.
type Doubt struct {
	Cause, Remedy string
	Decisive      bool // the verdict on an event may depend on those headers
}

// or returns the first of two doubts, unless only the second is decisive.
func (d Doubt) or(other Doubt) Doubt {
	if d.Cause == "" || other.Decisive && !d.Decisive {
		return other
	}
	return d
}

const (
	converterHint = "pass --header-converter as header.converter is set for the sink or its worker: string, bytes, or simple if neither sets it"
	namesHint     = "name the headers that the sink's transforms add: in --sink-only-headers if no producer sends them, " +
		"or else in --inserted-headers if the sink adds them to every record; if neither is true of a header, read the topic instead"
	insertedHint = namesHint + "; if the sink adds no other header, pass --inserted-headers none"
	// SettingsHint is the remedy for [HeaderSettings] that may be wrong.
	SettingsHint = "take --header-converter from header.converter of the sink or its worker, and " + namesHint +
		"; if these settings have changed, read the files of each in a separate run"
)

func (s HeaderSettings) contradicted(format string, args ...any) Doubt {
	return Doubt{fmt.Sprintf(format, args...) + ", which contradicts " + s.String(), SettingsHint, true}
}

// doubtOf judges the stored headers of a row, without those that were stated as inserted.
func (s HeaderSettings) doubtOf(headers []kafka.Header) (doubt Doubt) {
	for _, h := range headers {
		doubt = doubt.or(s.doubtOfValue(h))
	}
	textual := s.Converter == simpleConverter || s.Converter == stringConverter
	if textual && encodesText(ceheader.Value(headers, "type")) && encodesText(ceheader.Value(headers, "id")) {
		doubt = doubt.or(s.contradicted("the id and the type of a CloudEvent are base64"))
	}
	return doubt.or(s.doubtOfRepeats(headers))
}

func (s HeaderSettings) doubtOfRepeats(headers []kafka.Header) Doubt {
	key := overriding(headers)
	if key == "" || s.Inserted != nil {
		return Doubt{}
	}
	remedy := insertedHint
	if s.Converter == "" {
		remedy = converterHint + "; and " + insertedHint
	}
	return Doubt{fmt.Sprintf("header %.50q disagrees with an earlier one, so a transform may have inserted it", key), remedy, describesValue(key)}
}

func (s HeaderSettings) doubtOfValue(h kafka.Header) Doubt {
	value, isVersion := decoded(h.Value), ceheader.Is(h.Key, "specversion")
	unstated := func(what, remedy string, decisive bool) Doubt {
		return Doubt{fmt.Sprintf("header %.50q %s", h.Key, what), remedy, decisive && describesValue(h.Key)}
	}
	switch s.Converter {
	case "":
		if len(value) > 0 { // only a schema id is binary, so application/json stands for itself
			return unstated("may be base64", converterHint, isText(value) || h.Key == wire.Header)
		} else if isVersion && string(h.Value) == "1" {
			return unstated("may have been parsed", converterHint, true)
		}
	case bytesConverter:
		if len(value) == 0 && len(h.Value) > 0 {
			return s.contradicted("header %.50q is not base64", h.Key)
		} else if s.Inserted == nil && !bytes.HasSuffix(h.Value, []byte("=")) && !isText(value) { // such as prod
			return unstated("may be text that a transform has inserted", insertedHint, true)
		}
	default:
		if isVersion && string(value) == "1.0" || quarantine.NamesEvent(h.Key) && quarantine.HeaderUUID(value) != "" {
			return s.contradicted("header %.50q is base64", h.Key)
		}
	}
	return Doubt{}
}

// overriding returns a header that gives a known header another value, or "". The headers with an event's id count as one.
func overriding(headers []kafka.Header) (key string) {
	values := map[string]string{}
	for _, h := range headers {
		name, value := knownName(h.Key), strings.Trim(string(h.Value), `"`)
		if quarantine.NamesEvent(name) {
			name = "ce_id"
		}
		if before, repeated := values[name]; repeated && before != value && name != "" && !describesValue(key) {
			key = h.Key
		}
		values[name] = value
	}
	return key
}

// changed lists the headers in which an archived record differs from the topic's: known and
// removed ones by their value, and others by their encoding.
func (s HeaderSettings) changed(archived, sent []kafka.Header) (keys []string) {
	encodes := func(text, value []byte) bool { return len(value) > 0 && bytes.Equal(decoded(text), value) }
	inArchive, inTopic := lastValues(archived), lastValues(sent)
	for _, h := range slices.Concat(archived, sent) {
		got, want := inArchive[h.Key], inTopic[h.Key]
		removed := want != nil && (slices.Contains(s.Inserted, h.Key) || s.isSinkOnly(h))
		misread := s.Converter != "" && (encodes(got, want) || encodes(want, got))
		if !bytes.Equal(got, want) && (knownName(h.Key) != "" || removed || misread) {
			keys = append(keys, h.Key)
		}
	}
	return keys
}

func lastValues(headers []kafka.Header) map[string][]byte {
	values := map[string][]byte{}
	for _, h := range headers {
		values[h.Key] = h.Value
	}
	return values
}

// knownName returns the usual spelling of a header that evctl reads, and "" for any other.
func knownName(key string) string {
	name := strings.ToLower(key)
	if attribute, ok := ceheader.Attribute(key); ok {
		return "ce_" + attribute
	} else if quarantine.NamesEvent(name) || name == "content-type" || key == wire.Header {
		return name
	}
	return ""
}

// describesValue reports whether the validator reads a header.
func describesValue(key string) bool {
	name := knownName(key)
	return name != "" && !slices.Contains(quarantine.IDHeaders(), name)
}

func isText(b []byte) bool { return utf8.Valid(b) && !bytes.ContainsFunc(b, unicode.IsControl) }

func encodesText(stored string) bool {
	value := decoded([]byte(stored))
	return len(value) > 0 && isText(value)
}
