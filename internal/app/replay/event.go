package replay

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/syntax/ceheader"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// unframe returns a value without a serializer's prefix, and the prefix for an uncompressed value.
func unframe(r kafka.Record) (text, prefix []byte) {
	frame, err := wire.ParseRecord(r.Header(wire.Header), r.Value)
	if err == nil {
		text, err = frame.Inflate(jsondoc.MaxBytes)
	}
	if err != nil {
		return r.Value, nil
	}
	if prefix = r.Value[:len(r.Value)-len(frame.Payload)]; frame.Compressed {
		prefix = slices.Concat(prefix[:1], []byte{0}, prefix[2:])
	}
	return bytes.TrimPrefix(text, []byte("\ufeff")), prefix
}

func named(h kafka.Header, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, h.Key) })
}

// headerID returns the id of a CloudEvent in binary mode, or the one that an outbox's publisher adds.
// It returns "" unless all the publisher's headers have one UUID.
func headerID(r kafka.Record) (id string) {
	if id := ceheader.Value(r.Headers, "id"); id != "" {
		return id
	}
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

// showsID tells without parsing whether a record has its id as text.
func showsID(r kafka.Record, text []byte) bool {
	return bytes.Contains(text, []byte(`"event_id`)) || bytes.Contains(text, []byte(`"specversion"`)) || headerID(r) != ""
}

// An event is a record as far as the quarantine needs it. Its JSON is read as leniently as the
// inbox reads it, because a quarantined event is often invalid.
type event struct {
	id      string // in lower case; empty if there is none
	members map[string]json.RawMessage
	// The members that a stub replaces; empty if the value is neither an envelope nor a CloudEvent.
	typeKey, dataKey string
}

func readEvent(r kafka.Record, text []byte) (e event) {
	if json.Unmarshal(text, &e.members) != nil {
		e.members = nil
	}
	switch binary := ceheader.Value(r.Headers, "id") != ""; {
	case e.text("event_id") != "" && (!binary || e.members["aggregate_id"] != nil):
		e.id, e.typeKey, e.dataKey = e.text("event_id"), "event_type", "payload"
	case e.text("specversion") != "" && e.text("id") != "":
		e.id, e.typeKey, e.dataKey = e.text("id"), "type", "data"
	default:
		e.id = headerID(r)
	}
	e.id = strings.ToLower(e.id)
	return e
}

func (e event) text(key string) (s string) {
	json.Unmarshal(e.members[key], &s) // another kind of value is no text
	return s
}

// A place is what a correction shares with its faulty event. It is zero for an event without a valid one.
type place struct {
	aggregate, version string
	epoch              int64
}

func (p place) known() bool { return p.aggregate != "" }

func (e event) place(r kafka.Record, cloud config.CloudEvents) place {
	if e.typeKey != "event_type" {
		attribute := func(name string) string {
			return cmp.Or(ceheader.Value(r.Headers, strings.ToLower(name)), e.text(name), string(e.members[name]))
		}
		return place{aggregate: attribute(cmp.Or(cloud.AggregateAttribute, "subject")), version: attribute(cloud.VersionAttribute)}
	}
	number := func(key string) (n int64) {
		json.Unmarshal(e.members[key], &n) // another kind of value is no number
		return n
	}
	kind, id, version := e.text("aggregate_type"), e.text("aggregate_id"), number("aggregate_version")
	if kind == "" || id == "" || version < 1 {
		return place{}
	}
	return place{kind + "/" + id, strconv.FormatInt(version, 10), max(number("writer_epoch"), 1)}
}

// stub replaces the event's type and payload, in the form that the event has. It reports false
// if the form is unknown.
func (e event) stub(r *kafka.Record, prefix []byte, reason string) bool {
	original := cmp.Or(e.text(e.typeKey), ceheader.Value(r.Headers, "type"))
	payload, _ := json.Marshal(map[string]string{"event_type": original, "reason": reason})
	r.Headers = slices.Clone(r.Headers)
	switch {
	case e.typeKey != "":
		e.members[e.typeKey], e.members[e.dataKey] = jsondoc.AppendString(nil, envelope.QuarantinedType), payload
		for _, key := range []string{"data_base64", "dataschema", "datacontenttype"} {
			delete(e.members, key)
		}
		text, _ := json.Marshal(e.members)
		r.Value = slices.Concat(prefix, text)
	case ceheader.Value(r.Headers, "id") != "":
		r.Headers = slices.DeleteFunc(r.Headers, func(h kafka.Header) bool {
			return named(h, "content-type", wire.Header) || ceheader.Is(h.Key, "dataschema")
		})
		r.Headers, r.Value = append(r.Headers, kafka.Header{Key: "content-type", Value: []byte("application/json")}), payload
	default:
		return false
	}
	for i, h := range r.Headers { // consumers route by a header that repeats the type
		if original != "" && string(h.Value) == original {
			r.Headers[i].Value = []byte(envelope.QuarantinedType)
		}
	}
	return true
}
