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
	"github.com/evctl/evctl/internal/schema/guid"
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

// An event is a record as far as the quarantine needs it. Its JSON is read as leniently as the
// inbox reads it, because a quarantined event is often invalid.
type event struct {
	id string // in the standard form if it is a UUID; empty if there is none
	// The id is a UUID. It is not from a publisher's header, which may name a message or an entity,
	// the value and ce_id give no other, and no flag has removed one.
	certain bool
	members map[string]json.RawMessage
	// The members that a stub replaces; empty if the value is neither an envelope nor a CloudEvent.
	typeKey, dataKey string
}

func readEvent(r kafka.Record, text []byte) (e event) {
	e.members = make(map[string]json.RawMessage, 16) // an envelope's, without growing
	if jsondoc.EachMember(text, func(name string, value []byte) { e.members[name] = value }) != nil {
		e.members = nil
	}
	binary := ceheader.Value(r.Headers, "id")
	switch e.form(r, text, binary) {
	case envelope.FormEnvelope:
		e.id, e.typeKey, e.dataKey = e.text("event_id"), "event_type", "payload"
	case envelope.FormStructured:
		e.id, e.typeKey, e.dataKey = e.text("id"), "type", "data"
	default:
		e.id = binary
	}
	if e.id == "" {
		return event{id: publisherID(r), members: e.members}
	}
	e.id = guid.Normalize(e.id)
	differs := func(id string) bool { return id != "" && guid.Normalize(id) != e.id }
	e.certain = guid.Valid(e.id) && !slices.ContainsFunc([]string{e.text("event_id"), e.structuredID(), binary}, differs) && !slices.ContainsFunc(r.Removed, isCloudID)
	return e
}

// form is the validator's, so that both take a record for the same event. Where the validator
// cannot tell, a faulty value still counts as an event, as it does for the inbox.
func (e event) form(r kafka.Record, text []byte, binaryID string) envelope.Form {
	record := envelope.Record{Text: text}
	for _, h := range r.Headers {
		record.Headers = append(record.Headers, envelope.Header(h))
	}
	switch form := record.Form(); {
	case form != envelope.FormUnknown:
		return form
	case e.text("event_id") != "" && (binaryID == "" || e.members["aggregate_id"] != nil):
		return envelope.FormEnvelope
	case e.structuredID() != "":
		return envelope.FormStructured
	}
	return envelope.FormUnknown
}

func (e event) structuredID() string {
	if e.members["specversion"] == nil {
		return ""
	}
	return e.text("id")
}

func isCloudID(h kafka.Header) bool { return ceheader.Is(h.Key, "id") }

func (e event) text(key string) (s string) {
	if value := e.members[key]; value != nil {
		json.Unmarshal(value, &s) // another kind of value is no text
	}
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
			if e.typeKey == "" {
				return ceheader.Value(r.Headers, strings.ToLower(name))
			}
			return cmp.Or(e.text(name), string(e.members[name]))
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

// hasStub reports whether the event's form is known, so that a stub can be made.
func (e event) hasStub(r kafka.Record) bool {
	return e.typeKey != "" || ceheader.Value(r.Headers, "id") != ""
}

// stub replaces the event's type and payload, in the form that the event has. It requires hasStub.
func (e event) stub(r *kafka.Record, prefix []byte, reason string) {
	original := ceheader.Value(r.Headers, "type")
	if e.typeKey != "" {
		original = cmp.Or(e.text(e.typeKey), original)
	}
	payload, _ := json.Marshal(map[string]string{"event_type": original, "reason": reason})
	r.Headers = slices.Clone(r.Headers)
	if e.typeKey != "" {
		e.members[e.typeKey], e.members[e.dataKey] = jsondoc.AppendString(nil, envelope.QuarantinedType), payload
		for _, key := range []string{"data_base64", "dataschema", "datacontenttype"} {
			delete(e.members, key)
		}
		text, _ := json.Marshal(e.members)
		r.Value = slices.Concat(prefix, text)
	} else {
		r.Headers = slices.DeleteFunc(r.Headers, func(h kafka.Header) bool {
			return named(h, "content-type", wire.Header) || ceheader.Is(h.Key, "dataschema") || ceheader.Is(h.Key, "type") && original == ""
		})
		r.Headers, r.Value = append(r.Headers, kafka.Header{Key: "content-type", Value: []byte("application/json")}), payload
		if original == "" {
			r.Headers = append(r.Headers, kafka.Header{Key: "ce_type", Value: []byte(envelope.QuarantinedType)})
		}
	}
	for i, h := range r.Headers { // consumers route by a header that repeats the type
		if original != "" && string(h.Value) == original {
			r.Headers[i].Value = []byte(envelope.QuarantinedType)
		}
	}
}
