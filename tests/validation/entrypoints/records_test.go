package entrypoints

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
)

// The topics, and their options in evctl.yaml.
const (
	eventTopic = "events"
	plainTopic = "payloads"
	settings   = "envelope:\n  cloudevents: {accept: true}\n  topics:\n    events*: {}\n    pay*: {subject: order.paid, tombstones: true}\n    audit*: {unchecked: true}\n"
)

func options() envelope.Options {
	return envelope.Options{
		CloudEvents: envelope.CloudEvents{Accept: true},
		Topics:      map[string]envelope.TopicOptions{"pay*": {Subject: paid, Tombstones: true}, "audit*": {Unchecked: true}},
	}
}

type record struct {
	name    string
	topic   string
	headers []envelope.Header
	value   []byte
	valid   bool
	needsID bool // only a source with the registry's ids can give the verdict
	// passesOffline means that a producer without a registry sends the record, although its id is unknown.
	passesOffline bool
}

// A wireForm puts a schema's name and the message indexes before a body.
type wireForm func(s *evctl.Schema, indexes, body []byte) ([]envelope.Header, []byte)

func uuid(text string) []byte { return must(hex.DecodeString(strings.ReplaceAll(text, "-", ""))) }

func confluentForms() map[string]wireForm {
	return map[string]wireForm{
		"prefix": func(s *evctl.Schema, indexes, body []byte) ([]envelope.Header, []byte) {
			return nil, slices.Concat(binary.BigEndian.AppendUint32([]byte{0}, s.ID), indexes, body)
		},
		"header": func(s *evctl.Schema, indexes, body []byte) ([]envelope.Header, []byte) {
			return []envelope.Header{{Key: wire.Header, Value: slices.Concat([]byte{1}, uuid(s.GUID), indexes)}}, body
		},
	}
}

func glueForms() map[string]wireForm {
	return map[string]wireForm{
		"Glue": func(s *evctl.Schema, indexes, body []byte) ([]envelope.Header, []byte) {
			return nil, slices.Concat([]byte{3, 0}, uuid(s.GlueID), indexes, body)
		},
		"Glue-zlib": func(s *evctl.Schema, indexes, body []byte) ([]envelope.Header, []byte) {
			out := bytes.NewBuffer(slices.Concat([]byte{3, 5}, uuid(s.GlueID)))
			w := zlib.NewWriter(out)
			w.Write(slices.Concat(indexes, body))
			w.Close()
			return nil, out.Bytes()
		},
	}
}

func goodPayload() object { return object{"total": object{"currency": "EUR"}} }

func event(changes object) object {
	e := object{
		"event_id": "019b68a0-0000-7000-8000-000000000001", "event_type": paid, "schema_version": 1,
		"aggregate_type": "order", "aggregate_id": "o_1", "aggregate_version": 1,
		"occurred_at": "2026-03-01T06:00:00.000Z", "producer": "orders", "correlation_id": "c", "payload": goodPayload(),
	}
	maps.Copy(e, changes)
	return e
}

// unframedRecords have no wire header.
func unframedRecords(t *testing.T, f format) []record {
	good := f.encode(t, paid, goodPayload())
	records := []record{
		{name: "tombstone", topic: plainTopic, valid: true},
		{name: "tombstone on an unchecked topic", topic: "audit", valid: true},
		{name: "tombstone among events", topic: eventTopic},
		{name: "payload among events", topic: eventTopic, value: good},
	}
	for _, payload := range [][]byte{good, []byte(f.badPayload)} {
		var inJSON any = payload // base64
		member := "data_base64"
		if f.name == evctl.JSON {
			inJSON, member = json.RawMessage(payload), "data"
		}
		cloud := object{"specversion": "1.0", "id": "1", "source": "/orders", "type": paid}
		var attributes []envelope.Header
		for name, value := range cloud {
			attributes = append(attributes, envelope.Header{Key: "ce_" + name, Value: []byte(value.(string))})
		}
		cloud[member] = inJSON
		enveloped := must(json.Marshal(event(object{"payload": inJSON})))
		valid := bytes.Equal(payload, good)
		records = append(records,
			record{name: "JSON envelope", topic: eventTopic, value: enveloped, valid: valid},
			record{name: "JSON envelope among payloads", topic: plainTopic, value: enveloped, valid: valid},
			record{name: "JSON envelope on an unchecked topic", topic: "audit", value: enveloped, valid: valid},
			record{name: "structured CloudEvent", topic: eventTopic, value: must(json.Marshal(cloud)), valid: valid},
			record{name: "binary CloudEvent", topic: eventTopic, headers: attributes, value: payload, valid: valid},
			record{name: "bare payload", topic: plainTopic, value: payload, valid: valid},
		)
	}
	return records
}

// framedRecords are what a serializer writes in a wire form.
func framedRecords(t *testing.T, f format, registry evctl.Source, formName string, form wireForm) (records []record) {
	const nobody = "ffffffff-0000-4000-8000-000000000000"
	schemas := map[string]*evctl.Schema{"unknown": {ID: 9999, GUID: nobody, GlueID: nobody}}
	for _, subject := range []string{money, paid, whole} {
		schemas[subject] = must(registry.Get(t.Context(), evctl.SchemaRef{Subject: subject}))
	}
	var indexes []byte
	if f.name == evctl.Protobuf {
		indexes = []byte{0}
	}
	add := func(name, topic, subject string, body []byte, valid bool) {
		headers, value := form(schemas[subject], indexes, body)
		// Without ids, a JSON event is judged by its envelope alone, a payload by its topic's subject, and other records fail.
		isJSONEvent := f.name == evctl.JSON && strings.Contains(name, "event")
		needsID := valid && !isJSONEvent && subject == whole || isJSONEvent && subject != whole || topic == plainTopic && subject == money
		records = append(records, record{
			name: formName + ": " + name, topic: topic, headers: headers, value: value,
			valid: valid, needsID: needsID, passesOffline: topic == plainTopic && subject == "unknown",
		})
	}
	payload := f.encode(t, paid, goodPayload())
	good := f.encode(t, whole, event(nil))
	add("payload", plainTopic, paid, payload, true)
	add("bad payload", plainTopic, paid, []byte(f.badPayload), false)
	add("truncated payload", plainTopic, paid, payload[:len(payload)-1], false)
	add("payload with an unknown id", plainTopic, "unknown", payload, false)
	add("payload of another subject", plainTopic, money, f.encode(t, money, object{"currency": "EUR"}), false)
	// The command reports only the first record of a topic that is no event.
	add("payload on the wrong topic", eventTopic+"."+formName, paid, payload, false)
	add("event", eventTopic, whole, good, true)
	add("event among payloads", plainTopic, whole, good, true)
	add("event with a bad payload", eventTopic, whole, bytes.Replace(good, payload, []byte(f.badPayload), 1), false)
	add("event with a bad time", eventTopic, whole, f.encode(t, whole, event(object{"occurred_at": "yesterday"})), false)
	add("event of an unknown version", eventTopic, whole, f.encode(t, whole, event(object{"schema_version": 9})), false)
	add("event of another type", eventTopic, whole, f.encode(t, whole, event(object{"event_type": money})), false)
	add("truncated event", eventTopic, whole, good[:len(good)-1], false)
	add("event with an unknown id", eventTopic, "unknown", good, false)
	add("event with another subject's id", eventTopic, money, good, false)
	if f.name == evctl.Protobuf {
		indexes = []byte{6, 8, 8, 8}
		add("payload with a wrong message index", plainTopic, paid, payload, false)
		add("event with a wrong message index", eventTopic, whole, good, false)
	}
	return records
}
