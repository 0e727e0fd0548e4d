package envelope_test

import (
	"context"
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

const (
	avroPaid = `{"type":"record","name":"Paid","fields":[{"name":"id","type":"string"}]}`
	avroHead = `{"type":"record","name":"Event","fields":[{"name":"event_id","type":"string"},{"name":"event_type","type":"string"},
		{"name":"schema_version","type":"int"},{"name":"aggregate_type","type":"string"},{"name":"aggregate_id","type":"string"},
		{"name":"aggregate_version","type":"long"},{"name":"occurred_at","type":["string",{"type":"long","logicalType":"timestamp-micros"}]},
		{"name":"producer","type":"string"},{"name":"correlation_id","type":"string"},`
	protoHead = `string event_id = 1; string event_type = 2; int32 schema_version = 3; string aggregate_type = 4; string aggregate_id = 5;
		int64 aggregate_version = 6; google.protobuf.Timestamp occurred_at = 7; string producer = 8; string correlation_id = 9;
		string schema_ref = 11; uint64 writer_epoch = 12; string origin_region = 13;`
	protoImports = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/any.proto";`
	someID       = "019b68a0-0000-7000-8000-000000000001"
	someTrace    = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
)

// recordRegistry numbers its schemas from 1.
func recordRegistry() *memoryRegistry {
	r := &memoryRegistry{}
	r.register("paid.json", evctl.JSON, `{"type":"object","properties":{"id":{"type":"string","minLength":1}},"required":["id"]}`)
	r.register("paid.avro", evctl.Avro, strings.Replace(avroPaid, "Paid", "shop.Paid", 1))
	r.register("paid.proto", evctl.Protobuf, `syntax = "proto3"; package shop; message Other { string id = 1; } message Paid { string id = 1; }`).Message = "shop.Paid"
	r.register("event.avro", evctl.Avro, avroHead+`{"name":"payload","type":[`+avroPaid+`,"bytes","string"]},{"name":"traceparent","type":["null","string"]}]}`)
	r.register("event.proto", evctl.Protobuf, protoImports+`message Nested {`+protoHead+`Paid payload = 10; }
		message Packed {`+protoHead+`google.protobuf.Any payload = 10; } message Bytes {`+protoHead+`bytes payload = 10; } message Paid { string id = 1; }
		message OneOf {`+protoHead+`oneof payload { Paid paid = 10; Lost lost = 14; } } message Lost { string id = 1; }`)
	r.register("own.envelope", evctl.Avro, `{"type":"record","name":"Own","fields":[{"name":"event_id","type":"int"},{"name":"event_type","type":"int"},{"name":"payload","type":"int"}]}`)
	r.register("event.json", evctl.JSON, `{"type":"object","additionalProperties":{"type":["string","integer"]},
		"properties":{"event_id":{},"event_type":{},"producer":{"const":"p"},"payload":{"required":["id"]}}}`)
	r.register("renamed.avro", evctl.Avro, strings.Replace(avroPaid, `"id"`, `"key"`, 1))
	return r
}

func prefix(id uint32) string { return string(binary.BigEndian.AppendUint32([]byte{0}, id)) }

func avroText(s string) string { return string(binary.AppendVarint(nil, int64(len(s)))) + s }

func protoText(number byte, s string) string { return string([]byte{number<<3 | 2, byte(len(s))}) + s }

func avroEvent(kind, payload string) string {
	return prefix(4) + avroText(someID) + avroText(kind) + "\x02\x02o\x021\x02\x00" + avroText("2026-03-01T06:00:00.000Z") + "\x02p\x02c" + payload + "\x02" + avroText(someTrace)
}

func protoEvent(indexes, kind, payload string) string {
	return prefix(5) + indexes + protoText(1, someID) + protoText(2, kind) + "\x18\x01" + protoText(4, "o") + protoText(5, "1") + "\x30\x01" +
		protoText(7, "\x08\x7f\x10\x07") + protoText(8, "p") + protoText(9, "c") + protoText(10, payload)
}

func jsonEvent(kind, payload string) string {
	return strings.NewReplacer("parcel.KIND", kind, `"payload":{}`, `"payload":`+payload).Replace(string(plainEvent("KIND")))
}

type recordCase struct {
	topic, value string
	subject      string // in the metric
	rule         string // "" for a valid record
	allocates    bool   // although it is valid
}

func recordCases() map[string]recordCase {
	packed := func(name string) string { return protoText(1, "type.googleapis.com/"+name) + protoText(2, "\x0a\x01a") }
	version2 := protoText(11, "events/paid.proto@1") + "\x60\x01" + protoText(13, "eu")
	nested := avroEvent("paid.avro", "\x00\x02a")
	return map[string]recordCase{
		"Avro record":               {value: nested, subject: "paid.avro"},
		"Avro timestamp":            {value: strings.Replace(nested, "\x00"+avroText("2026-03-01T06:00:00.000Z"), "\x02\x7e", 1), subject: "paid.avro"},
		"Avro record, JSON Schema":  {value: avroEvent("paid.json", "\x00\x02a"), subject: "paid.json"},
		"Avro record, too short":    {value: avroEvent("paid.json", "\x00\x00"), subject: "paid.json", rule: "payload-valid"},
		"Avro record, renamed":      {value: avroEvent("renamed.avro", "\x00\x02a"), subject: "renamed.avro", rule: "payload-valid"},
		"Avro bytes":                {value: avroEvent("paid.avro", "\x02"+avroText("\x02a")), subject: "paid.avro"},
		"Avro text":                 {value: avroEvent("paid.json", "\x04"+avroText(`{"id":"a"}`)), subject: "paid.json"},
		"Avro, registered whole":    {value: avroEvent("event.avro", "\x00\x02a"), subject: "event.avro", allocates: true},
		"Avro, truncated":           {value: nested[:70], subject: "paid.avro", rule: "event-json"},
		"Avro, unknown type":        {value: avroEvent("paid.other", "\x00\x02a"), rule: "schema-known"},
		"Protobuf message":          {value: protoEvent("\x00", "paid.proto", "\x0a\x01a"), subject: "paid.proto"},
		"Protobuf, version 2":       {value: protoEvent("\x00", "paid.proto", "\x0a\x01a") + version2, subject: "paid.proto"},
		"Protobuf, unknown field":   {value: protoEvent("\x00", "paid.proto", "\x10\x01"), subject: "paid.proto", rule: "payload-valid"},
		"Protobuf, JSON Schema":     {value: protoEvent("\x00", "paid.json", "\x0a\x01a"), subject: "paid.json", allocates: true},
		"Protobuf Any":              {value: protoEvent("\x02\x02", "paid.proto", packed("shop.Paid")), subject: "paid.proto"},
		"Protobuf Any, other type":  {value: protoEvent("\x02\x02", "paid.proto", packed("shop.Other")), subject: "paid.proto", rule: "payload-valid"},
		"Protobuf oneof":            {value: protoEvent("\x02\x08", "paid.proto", "\x0a\x01a"), subject: "paid.proto"},
		"Protobuf oneof, other":     {topic: "plain.a", value: strings.Replace(protoEvent("\x02\x08", "paid.proto", ""), protoText(10, ""), protoText(14, ""), 1), subject: "paid.proto", rule: "payload-valid"},
		"Protobuf bytes":            {value: protoEvent("\x02\x04", "paid.proto", "\x0a\x01a"), subject: "paid.proto"},
		"JSON serializer":           {value: prefix(7) + jsonEvent("paid.json", `{"id":"a"}`), subject: "paid.json"},
		"JSON serializer, own rule": {value: prefix(7) + strings.Replace(jsonEvent("paid.json", `{"id":"a"}`), `"producer":"p"`, `"producer":"q"`, 1), subject: "paid.json", rule: "payload-valid"},
		"JSON, registered whole":    {value: prefix(7) + jsonEvent("event.json", `{"id":"a"}`), subject: "event.json", allocates: true},
		"JSON, whole and invalid":   {value: prefix(7) + jsonEvent("event.json", `{}`), subject: "event.json", rule: "payload-valid"},
		"JSON, wrong time":          {value: strings.Replace(jsonEvent("paid.json", `{"id":"a"}`), ".125Z", ".125678+00:00", 1), subject: "paid.json", rule: "occurred-at-utc"},
		"JSON, unknown version":     {value: strings.Replace(jsonEvent("paid.json", `{}`), `"schema_version":1`, `"schema_version":9`, 1), subject: "paid.json", rule: "schema-known"},
		"plain JSON":                {topic: "plain.a", value: prefix(1) + `{"id":"\u00e9"}`, subject: "paid.json"},
		"plain Avro":                {topic: "plain.a", value: prefix(2) + "\x02a", subject: "paid.avro"},
		"plain Protobuf":            {topic: "plain.proto", value: prefix(3) + "\x02\x02\x0a\x01a", subject: "paid.proto"},
		"plain, other message":      {topic: "plain.proto", value: prefix(3) + "\x00\x0a\x01a", subject: "paid.proto", rule: "header-agrees"},
		"plain, unknown id":         {topic: "plain.proto", value: prefix(99) + "\x02\x02\x0a\x01a", subject: "paid.proto", rule: "header-known"},
		"plain, own envelope":       {topic: "plain.a", value: prefix(6) + "\x02\x02\x02", subject: "own.envelope"},
		"plain, no id or subject":   {topic: "plain.a", value: `{"id":"a"}`, rule: "not-an-event"},
		"plain, not allowed":        {topic: "events", value: prefix(2) + "\x02a", subject: "paid.avro", rule: "event-json"},
		"plain JSON, not allowed":   {topic: "events", value: `{"id":"a"}`, rule: "not-an-event"},
		"bare Avro like a prefix":   {topic: "plain.avro", value: "\x00", subject: "paid.avro", allocates: true},
	}
}

func recordOptions() envelope.Options {
	return envelope.Options{Topics: map[string]envelope.TopicOptions{
		"*": {}, "plain.*": {Plain: true}, "plain.proto": {Subject: "paid.proto@1"}, "plain.avro": {Subject: "paid.avro"},
	}}
}

func newValidator(t testing.TB, source evctl.Source, options envelope.Options) *envelope.Validator {
	t.Helper()
	v, err := envelope.NewValidator(context.Background(), source, options)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestRecords(t *testing.T) {
	var got envelope.Judgement
	options := recordOptions()
	options.Observer = func(j envelope.Judgement) { got = j }
	v := newValidator(t, recordRegistry(), options)
	for name, test := range recordCases() {
		err := v.ValidateForTopic(envelope.Writer(), test.topic, nil, []byte(test.value))
		if strings.TrimPrefix(got.Rule(), "envelope/") != test.rule || got.Subject != test.subject {
			t.Errorf("%s: got subject %q and %v, want %q and %q", name, got.Subject, err, test.subject, test.rule)
		}
	}
}

// The options of topics must not let a record without an envelope into an outbox.
func TestValidateRequiresTheEnvelope(t *testing.T) {
	v := newValidator(t, recordRegistry(), envelope.Options{Topics: map[string]envelope.TopicOptions{"*": {Subject: "paid.json", Tombstones: true}}})
	for _, value := range [][]byte{nil, []byte(`{"id":"a"}`)} {
		if v.Validate(value) == nil {
			t.Errorf("Validate accepts %q", value)
		}
		if err := v.ValidateMessage(envelope.Writer(), nil, value); err != nil {
			t.Errorf("ValidateMessage refuses %q: %v", value, err)
		}
	}
}

func TestMalformedTopicOptions(t *testing.T) {
	for name, topic := range map[string]envelope.TopicOptions{"a*b": {}, "a": {Subject: "order.paid@latest"}} {
		_, err := envelope.NewValidator(t.Context(), recordRegistry(), envelope.Options{Topics: map[string]envelope.TopicOptions{name: topic}})
		if err == nil || !strings.Contains(err.Error(), `topic "`+name+`"`) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// agreesWithStream returns a check that a Validator, which takes shortcuts, and a stream
// give a record the same verdict.
func agreesWithStream(t testing.TB, role envelope.Role) func(t *testing.T, topic string, value []byte) {
	options := recordOptions()
	options.Role, options.Window, options.Aggregates = role, 1, 1
	options.Rules = map[string]evctl.Severity{"envelope/header-known": evctl.Error} // only a Validator lowers the default
	files := listed{recordRegistry()}
	v, checker := newValidator(t, files, options), envelope.NewChecker(files, options)
	return func(t *testing.T, topic string, value []byte) {
		var end error
		stream := envelope.Stream{Topic: topic, Framed: true, Workers: 1, Unordered: true, Records: func() (envelope.Record, error) {
			defer func() { end = io.EOF }()
			return envelope.Record{Text: value, Line: 1}, end
		}}
		var findings []evctl.Finding
		_, err := checker.Read(t.Context(), stream, func(f evctl.Finding) { findings = append(findings, f) })
		if err != nil {
			t.Fatal(err)
		}
		if err := v.ValidateForTopic(role, topic, nil, value); (err == nil) != !slices.ContainsFunc(findings, isError) {
			t.Fatalf("%s, topic %q, %q: the validator says %v, the stream %v", role, topic, value, err, findings)
		}
	}
}

func TestDamagedRecordsGetOneVerdict(t *testing.T) {
	for _, role := range []envelope.Role{envelope.Writer(), envelope.Reader(evctl.SchemaRef{})} {
		check := agreesWithStream(t, role)
		for _, test := range recordCases() {
			for i := range len(test.value) {
				check(t, test.topic, []byte(test.value[:i+1]))
				for _, bit := range []byte{0x02, 0x80} {
					damaged := []byte(test.value)
					damaged[i] ^= bit
					check(t, test.topic, damaged)
				}
			}
		}
	}
}

func FuzzRecord(f *testing.F) {
	for _, test := range recordCases() {
		f.Add(test.topic, []byte(test.value))
	}
	check := agreesWithStream(f, envelope.Writer())
	f.Fuzz(check)
}

func isError(f evctl.Finding) bool { return f.Severity >= evctl.Error }

func TestUnknownIDIsNotCountedAsValid(t *testing.T) {
	var got envelope.Judgement
	v := newValidator(t, framedSource(t), envelope.Options{Observer: func(j envelope.Judgement) { got = j }})
	err := v.Validate(append([]byte(prefix(7)), plainEvent("shipped")...))
	if err != nil || got.Result() != "unchecked" {
		t.Errorf("got %v and result %q", err, got.Result())
	}
}

// A .proto file often declares helper messages before the one that its topic holds.
func TestErrorNamesTheAssumedMessage(t *testing.T) {
	const hint = "read as Value, the file's first message"
	r := &memoryRegistry{}
	const file = `syntax = "proto3"; message Value { string text = 1; }`
	r.register("several", evctl.Protobuf, file+` message Item { int64 id = 1; }`)
	r.register("chosen", evctl.Protobuf, file+` message Item { int64 id = 1; }`).Message = "Value"
	r.register("single", evctl.Protobuf, file)
	for subject, wantsHint := range map[string]bool{"several": true, "chosen": false, "single": false} {
		v := newValidator(t, r, envelope.Options{Topics: map[string]envelope.TopicOptions{"items": {Subject: subject}}})
		err := v.ValidateForTopic(envelope.Writer(), "items", nil, []byte("\x08\x01"))
		if err == nil || strings.Contains(err.Error(), hint) != wantsHint {
			t.Errorf("%s: got %v, want an error with a hint: %t", subject, err, wantsHint)
		}
	}
}
