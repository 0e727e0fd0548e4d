//go:build !race

// Under the race detector a sync.Pool forgets at random what it is given, which
// is then allocated anew.

package envelope_test

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

// What a validator allocates: nothing for a valid event, the error for another
// one, until the faults are asked for.
func TestAllocations(t *testing.T) {
	lenient := validator(t, envelope.Options{Rules: map[string]evctl.Severity{"envelope/field-unknown": evctl.Warning}})
	if got := testing.AllocsPerRun(100, func() { lenient.Validate([]byte(eventSeeds[0])) }); got > 1 { // the bytes
		t.Errorf("%v allocations where a rule is a warning, want none", got)
	}
	v := validator(t, envelope.Options{})
	for _, test := range []struct {
		event string
		role  envelope.Role
		want  float64
	}{
		{eventSeeds[0], envelope.Writer(), 0},
		{eventSeeds[1], reader(2), 0},
		{eventSeeds[2], envelope.Writer(), 0},
		{eventSeeds[3], reader(1), 0},
		{string(orderPaid("1", `{"order":"o_1","amount_minor":"7"}`)), envelope.Writer(), 1},
		{string(orderPaid("1", `{"order":"o_1","amount_minor":7,"gift":1}`)), envelope.Writer(), 1},
		{string(orderPaid("1", `{"order":"o_1"`)), envelope.Writer(), 1},
		{string(orderPaid("1", `{"order":7}`)), reader(1), 2},
		{string(orderPaid("77", `{}`)), envelope.Writer(), 1},
	} {
		event := []byte(test.event)
		if got := testing.AllocsPerRun(100, func() { v.ValidateAs(test.role, event) }); got > test.want {
			t.Errorf("%v allocations, want %v: %s", got, test.want, event)
		}
		if err := v.ValidateAs(test.role, event); (err == nil) != (test.want == 0) {
			t.Errorf("%s: %v", event, err)
		}
	}
}

func TestValidBytesTakeNoMemory(t *testing.T) {
	v, err := envelope.NewValidator(context.Background(), binarySource(t), envelope.Options{}, "parcel.weighed", "parcel.moved")
	if err != nil {
		t.Fatal(err)
	}
	for subject, payload := range map[string]string{"weighed": `"4BIC"`, "moved": `"CgFC"`} {
		event, _ := binaryEvent(subject, payload)
		if n := testing.AllocsPerRun(100, func() {
			if err := v.Validate(event); err != nil {
				t.Fatal(err)
			}
		}); n > 0 {
			t.Errorf("%s: %v allocations, want none", subject, n)
		}
	}
}

func TestHeadersBeforeEventsTakeNoMemory(t *testing.T) {
	v, err := envelope.NewValidator(context.Background(), framedSource(t), envelope.Options{})
	if err != nil {
		t.Fatal(err)
	}
	header, value := guidHeader(plainSchema), plainEvent("shipped")
	framed := slices.Concat(header, value)
	reader := envelope.Reader(evctl.SchemaRef{Subject: "parcel.shipped", Version: 1})
	for name, validate := range map[string]func() error{
		"a record header":    func() error { return v.ValidateRecord(envelope.Writer(), header, value) },
		"a prefix":           func() error { return v.ValidateRecord(envelope.Writer(), nil, framed) },
		"none, for a reader": func() error { return v.ValidateRecord(reader, nil, value) },
	} {
		if n := testing.AllocsPerRun(100, func() {
			if err := validate(); err != nil {
				t.Fatal(err)
			}
		}); n > 0 {
			t.Errorf("%s: %v allocations, want none", name, n)
		}
	}
}

func TestObservingAllocatesNothing(t *testing.T) {
	event := orderPaid("2", `{"order":"o_1","total_minor":7}`)
	for _, mode := range []envelope.Mode{envelope.Enforce, envelope.Observe, envelope.Sample} {
		v := validator(t, envelope.Options{Mode: mode, Rate: 0.5, Observer: func(envelope.Judgement) {}})
		if n := testing.AllocsPerRun(1000, func() { v.Validate(event) }); n > 0 {
			t.Errorf("mode %d: %v allocations", mode, n)
		}
	}
}

// PHP escapes slashes, Gson equals signs, Python all beyond ASCII.
func TestEscapesTakeNoMemory(t *testing.T) {
	v, err := envelope.NewValidator(t.Context(), binarySource(t), envelope.Options{}, "parcel.weighed")
	if err != nil {
		t.Fatal(err)
	}
	plain, _ := binaryEvent("weighed", `"AgI="`)
	for old, new := range map[string]string{"/": `\/`, "=": `\u003d`, `"p"`: `"\u00e9"`} {
		event := bytes.ReplaceAll(plain, []byte(old), []byte(new))
		if n := testing.AllocsPerRun(100, func() { err = v.Validate(event) }); n > 0 || err != nil {
			t.Errorf("%s: %v allocations, %v", new, n, err)
		}
	}
}

func TestAssertedFormatsTakeNoMemory(t *testing.T) {
	for format, value := range map[string]string{
		"date": "2026-12-31", "date-time": "2026-04-30T23:59:59.5+05:30", "time": "08:00:00Z", "duration": "PT1H30M", "ipv4": "192.168.0.255",
		"uuid": "01938c1f-5a20-7d11-8c3e-000000000000", "email": "jo.doe+x@mail.example.com", "hostname": "db-1.example.com", "uri": "https://example.com:8443/a/b%20c?d=1#e",
	} {
		schemas := source(t, map[string][]byte{"schemas/events/order.paid/1.json": []byte(`{"properties":{"a":{"format":"` + format + `"}}}`)})
		v, err := envelope.NewValidator(t.Context(), schemas, envelope.Options{Semantics: evctl.Semantics{AssertFormats: true, Draft: "2020-12"}})
		if err != nil {
			t.Fatal(err)
		}
		event := orderPaid("1", `{"a":"`+value+`"}`)
		if n := testing.AllocsPerRun(100, func() { err = v.Validate(event) }); n > 0 || err != nil {
			t.Errorf("%s: %v allocations, %v", format, n, err)
		}
	}
}

// What a stream has nothing to say about is not taken apart.
func TestStreamsAllocateByTheBatch(t *testing.T) {
	const events = 2000
	schemas := source(t, map[string][]byte{"schemas/events/parcel.shipped/1.json": []byte(`{"type":"object"}`)})
	checker := envelope.NewChecker(schemas, envelope.Options{Rules: map[string]evctl.Severity{"envelope/event-id-v7": evctl.Off}})
	for old, new := range map[string]string{"": "", "/": `\/`, `"parcel"`: `"p\u00e4ckchen"`, "-7c43-": "-4c43-"} {
		var text strings.Builder
		for i := range events {
			text.WriteString(strings.Replace(line("a", 1, i+1, i), old, new, 1))
		}
		var sum envelope.Summary
		if n := testing.AllocsPerRun(1, func() { sum, _ = read(t, checker, strings.NewReader(text.String())) }); n > events || sum.Valid != events {
			t.Errorf("%s: %v allocations, %+v", new, n, sum)
		}
	}
}

func TestSerializedRecordsTakeNoMemory(t *testing.T) {
	v := newValidator(t, recordRegistry(), recordOptions())
	for name, test := range recordCases() {
		if test.rule != "" || test.allocates {
			continue
		}
		value, contentType := []byte(test.value), []byte("application/avro")
		n := testing.AllocsPerRun(100, func() {
			v.ValidateForTopic(envelope.Writer(), test.topic, []envelope.Header{{Key: "content-type", Value: contentType}}, value)
		})
		if n > 0 {
			t.Errorf("%s: %v allocations, want none", name, n)
		}
	}
}

func TestFindingASubjectTakesNoMemory(t *testing.T) {
	files, options := otherNames(t)
	v := newValidator(t, files, options)
	for _, name := range []string{"order.paid", "order.refunded"} {
		event := eventOfType(name, `{"id":"a"}`)
		for _, role := range []envelope.Role{envelope.Writer(), envelope.Reader(evctl.SchemaRef{Subject: name})} {
			var err error
			if n := testing.AllocsPerRun(100, func() { err = v.ValidateAs(role, event) }); n > 0 || err != nil {
				t.Errorf("%s as %s: %v allocations, %v", name, role, n, err)
			}
		}
	}
}

func TestProducersAllocateNothing(t *testing.T) {
	files := producerBundle(t)
	joined, alone := newProducer(t, files.WithRegistry(producerRegistry()), nil), newProducer(t, files, nil)
	for name, c := range producerCases() {
		value := []byte(c.value)
		for p, result := range map[*producer]string{joined: c.joined, alone: c.alone} {
			got := testing.AllocsPerRun(20, func() { p.ValidateForTopic(envelope.Writer(), c.topic, nil, value) })
			if got > 0 && (result == "valid" || result == "warned") {
				t.Errorf("%s, %s: %v allocations, want none", name, result, got)
			}
		}
	}
}

func TestVersionsTakeNoMemory(t *testing.T) {
	topics := map[string]envelope.TopicOptions{"json": {Subject: "closed,refund"}, "avro": {Subject: "paid"}, "*": {Unchecked: true}}
	files, registry := reviewedSources(t, envelope.Options{Topics: topics})
	p := newProducer(t, files.WithRegistry(registry), nil)
	for _, c := range append(versionRecords(), [3]string{"other", "unchecked", "text"}) {
		var err error
		value, hasFault := []byte(c[2]), c[0] == "avro" && c[1] == "earlier" // that of the latest version
		if n := testing.AllocsPerRun(100, func() { err = p.ValidateForTopic(envelope.Writer(), c[0], nil, value) }); n > 0 && !hasFault || err != nil {
			t.Errorf("%s, %s: %v allocations, %v", c[0], c[1], n, err)
		}
	}
}
