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
	"github.com/evctl/evctl/internal/schema/guid"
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
	insertedHint  = "name the headers that the sink's transforms insert with --inserted-headers, or pass --inserted-headers none"
	settingsHint  = "take --header-converter from header.converter of the sink or its worker, and --inserted-headers from its transforms; " +
		"if these settings have changed, read the files of each in a separate run"
)

func (s HeaderSettings) contradicted(format string, args ...any) Doubt {
	return Doubt{fmt.Sprintf(format, args...) + ", which contradicts " + s.String(), settingsHint, true}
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
	if name, ok := overridden(headers); ok && s.Inserted == nil {
		remedy := insertedHint
		if s.Converter == "" {
			remedy = converterHint + "; and " + insertedHint
		}
		doubt = doubt.or(Doubt{fmt.Sprintf("header %.50q is repeated, so a transform may have covered the producer's value", name), remedy, true})
	}
	return doubt
}

func (s HeaderSettings) doubtOfValue(h kafka.Header) Doubt {
	value, isVersion := decoded(h.Value), ceheader.Is(h.Key, "specversion")
	unstated := func(what, remedy string) Doubt {
		return Doubt{fmt.Sprintf("header %.50q %s", h.Key, what), remedy, describesValue(h.Key)}
	}
	switch s.Converter {
	case "":
		if len(value) > 0 {
			return unstated("may be base64", converterHint)
		} else if isVersion && string(h.Value) == "1" {
			return unstated("may have been parsed", converterHint)
		}
	case bytesConverter:
		if len(value) == 0 && len(h.Value) > 0 {
			return s.contradicted("header %.50q is not base64", h.Key)
		} else if s.Inserted == nil && !bytes.HasSuffix(h.Value, []byte("=")) && !isText(value) { // such as prod
			return unstated("may be text that a transform has inserted", insertedHint)
		}
	default:
		if isVersion && string(value) == "1.0" || namesEvent(h.Key) && isUUID(value) {
			return s.contradicted("header %.50q is base64", h.Key)
		}
	}
	return Doubt{}
}

// overridden returns a header that evctl reads, and that the row repeats with another value.
func overridden(headers []kafka.Header) (key string, ok bool) {
	values := map[string][]byte{}
	for _, h := range headers {
		name := strings.ToLower(h.Key)
		if attribute, ok := ceheader.Attribute(name); ok {
			name = "ce_" + attribute
		} else if !describesValue(h.Key) && !namesEvent(name) && name != "content-type" {
			continue
		}
		if before, repeated := values[name]; repeated && !bytes.Equal(before, h.Value) {
			return h.Key, true
		}
		values[name] = h.Value
	}
	return "", false
}

// describesValue reports whether a header is an attribute of a CloudEvent, or names the value's schema.
func describesValue(key string) bool {
	_, isAttribute := ceheader.Attribute(key)
	return isAttribute || key == wire.Header
}

// namesEvent reports whether a header holds the id by which the quarantine finds an event.
func namesEvent(key string) bool {
	return ceheader.Is(key, "id") || slices.Contains([]string{"id", "event_id"}, strings.ToLower(key))
}

func isUUID(text []byte) bool {
	_, ok := guid.Parse(strings.ToLower(strings.Trim(string(text), `"`)))
	return ok
}

func isText(b []byte) bool { return utf8.Valid(b) && !bytes.ContainsFunc(b, unicode.IsControl) }

func encodesText(stored string) bool {
	value := decoded([]byte(stored))
	return len(value) > 0 && isText(value)
}
