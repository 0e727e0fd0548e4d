package envelope_test

import (
	"encoding/base64"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

const (
	avroState = `{"type":"record","name":"State","fields":[{"name":"state","type":{"type":"enum","name":"S","symbols":["OLD","KEPT"]}}]}`
	// The reader lacks the symbol OLD, and adds a field with a default.
	avroStateReader = `{"type":"record","name":"State","fields":[{"name":"note","type":"string","default":""},
		{"name":"state","type":{"type":"enum","name":"S","symbols":["KEPT"]}}]}`
)

// readerRegistry has the ids 1 and 2 for state.avro, 3 and 4 for state.proto, 5 and 6 for
// event.avro, 7 for event.proto and 8 for raw.avro.
func readerRegistry() *memoryRegistry {
	r := &memoryRegistry{}
	r.register("state.avro", evctl.Avro, avroState)
	r.register("state.avro", evctl.Avro, avroStateReader)
	r.register("state.proto", evctl.Protobuf, `syntax = "proto3"; message State { bytes id = 1; } message Other { bytes id = 1; }`)
	r.register("state.proto", evctl.Protobuf, `syntax = "proto3"; message State { string id = 1; } message New {} message Other { string id = 1; }`)
	for _, state := range []string{avroState, avroStateReader} {
		r.register("event.avro", evctl.Avro, avroHead+`{"name":"payload","type":[`+state+`,"bytes"]},{"name":"traceparent","type":["null","string"]}]}`)
	}
	r.register("event.proto", evctl.Protobuf, protoImports+`message Event {`+protoHead+`State payload = 10; } message State { bytes id = 1; }`)
	r.register("raw.avro", evctl.Avro, `"bytes"`)
	return r
}

func base64String(data string) string {
	return `"` + base64.StdEncoding.EncodeToString([]byte(data)) + `"`
}

func inEnvelope(kind, data string) string { return jsonEvent(kind, base64String(data)) }

func inVersion(version, event string) string {
	return strings.NewReplacer(`"schema_version":1`, `"schema_version":`+version, `@1"`, "@"+version+`"`).Replace(event)
}

// streamAccepts reports the verdict of the command's path.
func streamAccepts(t *testing.T, checker *envelope.Checker, value string) bool {
	var end error
	stream := envelope.Stream{Topic: "plain.a", Framed: true, Workers: 1, Unordered: true, Records: func() (envelope.Record, error) {
		defer func() { end = io.EOF }()
		return envelope.Record{Text: []byte(value), Line: 1}, end
	}}
	var findings []evctl.Finding
	if _, err := checker.Read(t.Context(), stream, func(f evctl.Finding) { findings = append(findings, f) }); err != nil {
		t.Fatal(err)
	}
	return !slices.ContainsFunc(findings, isError)
}

// A readerForm is a way to carry bytes of version 1.
type readerForm struct {
	subject   string
	record    func(data string) string
	allocates bool
}

func (f readerForm) role() envelope.Role {
	return envelope.Reader(evctl.SchemaRef{Subject: f.subject, Version: 2})
}

// records also returns what is wrong with the unreadable one.
func (f readerForm) records() (readable, unreadable, why string) {
	if f.subject == "state.proto" {
		return f.record("\x0a\x01a"), f.record("\x0a\x01\xff"), "not valid UTF-8"
	}
	return f.record("\x02"), f.record("\x00"), "has no symbol OLD"
}

func readerForms() map[string]readerForm {
	avroAround := func(kind, payload string) string { return prefix(5) + avroEvent(kind, payload)[5:] }
	cloud := func(attribute, data string) string {
		return `{"specversion":"1.0","id":"1","source":"/s","type":"state.avro",` + attribute + `"data_base64":` + base64String(data) + `}`
	}
	return map[string]readerForm{
		"Avro, plain":  {"state.avro", func(d string) string { return prefix(1) + d }, false},
		"Avro, base64": {"state.avro", func(d string) string { return inEnvelope("state.avro", d) }, false},
		"Avro, header": {"state.avro", func(d string) string { return inEnvelope("state.avro", prefix(1)+d) }, false},
		"Avro, nested": {"state.avro", func(d string) string { return avroAround("state.avro", "\x00"+d) }, false},
		"Avro, bytes":  {"state.avro", func(d string) string { return avroAround("state.avro", "\x02"+avroText(d)) }, false},
		"Avro, whole":  {"event.avro", func(d string) string { return avroAround("event.avro", "\x00"+d) }, true},
		"Avro, nested, unknown version": {"state.avro", func(d string) string {
			return strings.Replace(avroAround("state.avro", "\x00"+d), "state.avro\x02", "state.avro\x12", 1)
		}, true},
		"CloudEvent, header":      {"state.avro", func(d string) string { return cloud("", prefix(1)+d) }, true},
		"CloudEvent, dataschema":  {"state.avro", func(d string) string { return cloud(`"dataschema":"urn:evctl:events/state.avro@1",`, d) }, true},
		"Protobuf, plain":         {"state.proto", func(d string) string { return prefix(3) + "\x00" + d }, false},
		"Protobuf, moved message": {"state.proto", func(d string) string { return prefix(3) + "\x02\x02" + d }, false},
		"Protobuf, base64":        {"state.proto", func(d string) string { return inEnvelope("state.proto", d) }, false},
		"Protobuf, header":        {"state.proto", func(d string) string { return inEnvelope("state.proto", prefix(3)+"\x00"+d) }, false},
		"Protobuf, nested":        {"state.proto", func(d string) string { return prefix(7) + protoEvent("\x00", "state.proto", d)[5:] }, false},
	}
}

func TestReaderResolvesEachRecord(t *testing.T) {
	options := recordOptions()
	options.CloudEvents.Accept = true
	source := listed{readerRegistry()}
	v := newValidator(t, source, options)
	for name, form := range readerForms() {
		options.Role = form.role()
		checker := envelope.NewChecker(source, options)
		readable, unreadable, why := form.records()
		if err := v.ValidateKafkaRecord(form.role(), "plain.a", nil, nil, []byte(readable)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := v.ValidateKafkaRecord(form.role(), "plain.a", nil, nil, []byte(unreadable)); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: got %v, want %q", name, err, why)
		}
		for range 2 { // the second time, the schemas are loaded
			if !streamAccepts(t, checker, readable) || streamAccepts(t, checker, unreadable) {
				t.Errorf("%s: a stream disagrees", name)
			}
		}
	}
}

func TestReaderWithoutTheWritersSchema(t *testing.T) {
	role := envelope.Reader(evctl.SchemaRef{Subject: "state.avro", Version: 2})
	sameLayout := []byte(inVersion("3", inEnvelope("state.avro", "\x00\x00")))
	otherLayout := []byte(inVersion("3", inEnvelope("state.avro", "\x02")))
	for _, test := range []struct {
		name             string
		down, registered bool
	}{{"unknown", false, false}, {"down", true, true}, {"fetched", false, true}} {
		registry := readerRegistry()
		v := newValidator(t, registry, envelope.Options{RequireAll: true, FetchTimeout: fetchOptions().FetchTimeout, Logger: fetchOptions().Logger})
		if registry.down = test.down; test.registered {
			registry.register("state.avro", evctl.Avro, avroState)
		}
		if err := v.ValidateAs(role, sameLayout); err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
		err := v.ValidateAs(role, otherLayout)
		invalid, refused := errors.AsType[*envelope.InvalidError](err)
		if refused == (test.name == "fetched") || refused && invalid.Temporary() != test.down || errors.Is(err, evctl.ErrNotFound) == test.registered {
			t.Errorf("%s: got %v", test.name, err)
		}
	}
}

func TestQuirksOfSerializers(t *testing.T) {
	v := newValidator(t, readerRegistry(), recordOptions())
	for value, want := range map[string]string{
		prefix(8) + "no length":                          "",
		prefix(3) + "\x0a\x01a":                          "no valid message indexes",
		prefix(3) + "\x0a\x04bbbb":                       "no message indexes",
		inEnvelope("state.proto", prefix(3)+"\x0a\x01a"): "no valid message indexes",
	} {
		err := v.ValidateKafkaRecord(envelope.Writer(), "plain.a", nil, nil, []byte(value))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", value, err, want)
		}
	}
}

func TestSchemaOfTheWholeEventNeedsNoHeader(t *testing.T) {
	v := newValidator(t, recordRegistry(), recordOptions())
	valid := jsonEvent("event.json", `{"id":"a"}`)
	events := map[string]bool{valid: true, jsonEvent("event.json", `{}`): false, strings.Replace(valid, `"producer":"p"`, `"producer":"q"`, 1): false}
	for _, role := range []envelope.Role{envelope.Writer(), envelope.Reader(evctl.SchemaRef{Subject: "event.json"})} {
		agree := agreesWithStream(t, role)
		for event, want := range events {
			for _, value := range []string{event, prefix(7) + event} {
				if err := v.ValidateAs(role, []byte(value)); (err == nil) != want {
					t.Errorf("%s, %q: got %v", role, value, err)
				}
				agree(t, "events", []byte(value))
			}
		}
	}
}
