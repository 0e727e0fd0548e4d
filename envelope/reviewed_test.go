package envelope_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

func reviewedOptions(mode evctl.Mode) envelope.Options {
	return envelope.Options{
		Modes: map[string]evctl.Mode{"refund": mode, "paid": mode, "events": mode}, CloudEvents: envelope.CloudEvents{Accept: true},
		Topics: map[string]envelope.TopicOptions{
			"json": {Subject: "refund"}, "avro": {Subject: "paid"}, "proto": {Subject: "shop.Cancelled"}, "pinned": {Subject: "refund@2"},
			"both": {Subject: "closed, refund"}, "binary": {Subject: "closed,paid,count"}, "any": {Plain: true},
			"*": {Unchecked: true}, "dlq": {Unchecked: true}, "logs.*": {Unchecked: true},
		},
	}
}

// A noRegistry is a Confluent registry whose address is empty or mock://.
type noRegistry struct {
	evctl.Source
	isMock bool
}

func (r noRegistry) ForBundle(string) (evctl.Source, bool) { return nil, r.isMock }

func TestStreamTakesSeveralSubjects(t *testing.T) {
	files, _ := reviewedSources(t, reviewedOptions(evctl.Mode{}))
	checker := envelope.NewChecker(files, files.Options())
	for value, want := range map[string]string{`{"reason":"a"}`: "", goodRefund: "", prefix(3) + goodRefund: "", badRefund: "envelope/payload-valid"} {
		if got := streamRules(t, checker, "both", envelope.Record{Text: []byte(value)}); strings.Join(got, " ") != want {
			t.Errorf("%q: got %v, want %s", value, got, want)
		}
	}
}

func TestOnlyAMockIgnoresIDs(t *testing.T) {
	files, _ := reviewedSources(t, envelope.Options{})
	strict := map[string]evctl.Severity{"envelope/header-known": evctl.Error}
	newProducer(t, files.WithRegistry(nil), strict).want(t, "refused", "json", prefix(9)+goodRefund)
	empty := newProducer(t, files.WithRegistry(noRegistry{}), strict)
	empty.want(t, "refused", "json", prefix(9)+goodRefund)
	empty.want(t, "valid", "json", prefix(3)+goodRefund)
}

func TestReviewedLogicalTypesApply(t *testing.T) {
	for _, c := range []struct{ base, logical, good, bad string }{
		{`"string"`, `"uuid"`, avroText(someID), avroText("a")},
		{`"int"`, `"time-millis"`, "\x02", "\x01"},
		{`"fixed","name":"D","size":1`, `"decimal","precision":1`, "\x09", "\x0a"},
	} {
		const record = `{"type":"record","name":"A","fields":[%s{"name":"a","type":["null",{"type":%s}]}]}`
		r := &memoryRegistry{}
		r.register("a", evctl.Avro, fmt.Sprintf(record, "", c.base+`,"logicalType":`+c.logical))
		data, _ := envelope.BundleSchemas(r.schemas, envelope.Options{
			Topics: map[string]envelope.TopicOptions{"a": {Subject: "a"}}, CloudEvents: envelope.CloudEvents{Accept: true},
		})
		files, err := envelope.FromBundle(data)
		if err != nil {
			t.Fatal(err)
		}
		r.register("a-value", evctl.Avro, fmt.Sprintf(record, "", c.base))
		r.register("a-value", evctl.Avro, fmt.Sprintf(record, `{"name":"new","type":"int"},`, c.base))
		p := newProducer(t, files.WithRegistry(r), map[string]evctl.Severity{"envelope/payload-logical-value": evctl.Error})
		for _, start := range []string{prefix(2) + "\x02", prefix(3) + "\x00\x02"} {
			for want, value := range map[string]string{"valid": start + c.good, "refused": start + c.bad} {
				p.want(t, want, "a", value)
				p.want(t, want, "a", `{"specversion":"1.0","id":"1","source":"s","type":"a","data_base64":"`+base64.StdEncoding.EncodeToString([]byte(value))+`"}`)
				p.want(t, want, "a", value, []envelope.Header{
					{Key: "ce_specversion", Value: []byte("1.0")}, {Key: "ce_id", Value: []byte("1")}, {Key: "ce_source", Value: []byte("s")}, {Key: "ce_type", Value: []byte("a")},
				}...)
			}
		}
	}
}

func TestReviewedLogicalTypesApplyInTheEnvelope(t *testing.T) {
	registry := recordRegistry()
	strict := strings.Replace(avroPaid, `"string"`, `{"type":"string","logicalType":"uuid"}`, 1)
	for subject, text := range map[string]string{
		"paid.avro":  strict,
		"event.avro": strings.Replace(string(registry.schemas[3].Text), avroPaid, strict, 1),
	} {
		t.Run(subject, func(t *testing.T) {
			reviewed := &memoryRegistry{}
			reviewed.register(subject, evctl.Avro, text)
			data, _ := envelope.BundleSchemas(reviewed.schemas, envelope.Options{Topics: map[string]envelope.TopicOptions{"a": {Subject: subject}}})
			files, err := envelope.FromBundle(data)
			if err != nil {
				t.Fatal(err)
			}
			p := newProducer(t, files.WithRegistry(registry), map[string]evctl.Severity{"envelope/payload-logical-value": evctl.Error})
			if subject == "event.avro" { // a nested payload without the logical type has another type, whatever its value
				p.want(t, "valid", "a", avroEvent(subject, "\x00"+avroText(someID)))
			}
			p.want(t, "refused", "a", avroEvent(subject, "\x00\x02a"))
		})
	}
}

func TestSubjectMayContainAComma(t *testing.T) {
	r := &memoryRegistry{}
	r.register("a,b", evctl.JSON, `{"properties":{"whole":{}}}`)
	r.register("a", evctl.JSON, `{"properties":{"part":{}}}`)
	for _, subject := range []string{"a,b", "a,b@1"} {
		options := envelope.Options{Topics: map[string]envelope.TopicOptions{"t": {Subject: subject}}, RequireAll: true}
		data, _ := envelope.BundleSchemas(r.schemas, options)
		files, err := envelope.FromBundle(data)
		if err != nil {
			t.Fatal(err)
		}
		for _, source := range []evctl.Source{files, r} {
			v := newValidator(t, source, options)
			for value, isValid := range map[string]bool{`{"whole":1}`: true, `{"part":1}`: false} {
				if err := v.ValidateForTopic(envelope.Writer(), "t", nil, []byte(value)); (err == nil) != isValid {
					t.Errorf("%s from %T, %s: got %v", subject, source, value, err)
				}
			}
		}
	}
}

const goodRefund, badRefund = `{"id":"a","amount":5}`, `{"id":"a","amount":-5}`

func TestReviewedVersionApplies(t *testing.T) {
	full, registry := reviewedSources(t, reviewedOptions(evctl.Mode{Backward: true, Forward: true}))
	backward, _ := reviewedSources(t, reviewedOptions(evctl.Mode{Backward: true}))
	forward, _ := reviewedSources(t, reviewedOptions(evctl.Mode{Forward: true}))
	sources := []*envelope.Files{full.WithRegistry(registry), backward.WithRegistry(registry), forward, full.WithRegistry(noRegistry{isMock: true})}
	cloud := `{"specversion":"1.0","id":"1","source":"s","type":"refund","data":`
	for name, c := range map[string]struct{ topic, value, want string }{ // a result for each source
		"looser JSON":          {"json", prefix(9) + goodRefund, "valid valid warned valid"},
		"looser JSON, breach":  {"json", prefix(9) + badRefund, "refused warned warned refused"},
		"looser JSON, any":     {"any", prefix(9) + `{"id":"a","amount":"x"}`, "refused warned refused refused"},
		"any subject":          {"any", prefix(9) + goodRefund, "valid valid refused valid"},
		"looser CloudEvent":    {"json", prefix(9) + cloud + goodRefund + "}", "valid valid warned valid"},
		"CloudEvent, breach":   {"json", prefix(9) + cloud + badRefund + "}", "refused warned refused refused"},
		"earlier CloudEvent":   {"json", cloud + `{"id":"a","note":1}}`, "valid valid valid valid"},
		"earlier, by type":     {"other", cloud + `{"id":"a","note":1}}`, "valid valid valid valid"},
		"earlier, breach":      {"other", cloud + badRefund + "}", "refused refused refused refused"},
		"retired CloudEvent":   {"json", cloud + `{"id":"a","retired":1}}`, "refused refused refused refused"},
		"names the latest":     {"json", cloud + `{"id":"a","note":1},"dataschema":"events/refund@3"}`, "refused refused refused refused"},
		"looser Avro":          {"avro", prefix(10) + "\x02\x04ab", "valid valid refused refused"},
		"looser Protobuf":      {"proto", prefix(12) + "\x02\x02\x0a\x01a", "valid valid warned valid"},
		"Protobuf, breach":     {"proto", prefix(12) + "\x02\x02\x0a\x01\xff", "refused warned refused refused"},
		"Avro null or empty":   {"avro", prefix(10) + "\x00", "refused warned warned valid"},
		"bundled id":           {"json", prefix(2) + badRefund, "valid valid valid refused"},
		"another subject's id": {"avro", prefix(1) + "\x02a", "refused refused refused valid"},
		"removed field":        {"json", `{"id":"a","note":1}`, "valid valid valid valid"},
		"removed Avro field":   {"avro", "\x02a\x02b", "valid valid valid valid"},
		"earlier, unreadable":  {"json", badRefund, "refused refused refused refused"},
		"two versions mixed":   {"json", `{"id":"a","note":1,"added":1}`, "refused refused refused refused"},
		"retired":              {"json", `{"id":"a","retired":1}`, "refused refused refused refused"},
		"pinned":               {"pinned", badRefund, "valid valid valid valid"},
		"pinned, later":        {"pinned", `{"id":"a","added":1}`, "refused refused refused refused"},
		"first subject":        {"both", `{"reason":"a"}`, "valid valid valid valid"},
		"second subject":       {"both", prefix(11) + goodRefund, "valid valid warned valid"},
		"second, breach":       {"both", prefix(11) + badRefund, "refused warned warned refused"},
		"third, like a prefix": {"binary", "\x00\x02\x01", "valid valid valid valid"},
		"no subject":           {"binary", "\x00\x02", "refused refused refused refused"},
	} {
		for i, want := range strings.Fields(c.want) {
			p := newProducer(t, sources[i], nil)
			for range 2 { // the second record finds its id loaded
				err := p.ValidateForTopic(envelope.Writer(), c.topic, nil, []byte(c.value))
				got := p.last.Result()
				if p.last.Warnings != (envelope.Warnings{}) {
					got = "warned"
				}
				if got != want {
					t.Errorf("%s, source %d: got %s (%v), want %s", name, i, got, err, want)
				}
			}
		}
	}
	if err := newProducer(t, sources[0], nil).ValidateForTopic(envelope.Reader(evctl.SchemaRef{}), "json", nil, []byte(prefix(9)+badRefund)); err != nil {
		t.Errorf("a reader: %v", err)
	}
}

func TestRefusalOrLogNamesTheSchemas(t *testing.T) {
	options := reviewedOptions(evctl.Mode{})
	delete(options.Modes, "paid")
	files, registry := reviewedSources(t, options)
	for _, c := range [][3]string{
		{"json", prefix(9) + badRefund, "(remote)/refund@1 allows a record that the bundled events/refund@3 rejects: correct"},
		{"avro", prefix(10) + "\x00", "(remote)/paid@1 allows a record that the bundled events/paid@2 rejects: correct"},
		{"both", badRefund, "/amount: events/refund@3"},
		{"both", prefix(3) + `{"reason":"a"}`, "not declared in events/refund@3"},
		{"both", `{"id":"a","reason":1}`, "/reason: events/closed@1"},
		{"binary", "\x7e\x02\x07", "/c: events/count@1"},
		{"binary", prefix(3) + goodRefund, "closed or paid or count"},
	} {
		var log loadLog
		err := newValidator(t, files.WithRegistry(registry), log.watch(options)).ValidateForTopic(envelope.Writer(), c[0], nil, []byte(c[1]))
		if got := fmt.Sprint(err, &log.text); !strings.Contains(got, c[2]) {
			t.Errorf("%q: got %s, want %s", c[1], got, c[2])
		}
	}
}

func TestIgnoredIDsServeEventsAndReaders(t *testing.T) {
	data, _ := envelope.BundleSchemas(recordRegistry().schemas, recordOptions())
	files, err := envelope.FromBundle(data)
	if err != nil {
		t.Fatal(err)
	}
	p := newProducer(t, files.WithRegistry(noRegistry{isMock: true}), map[string]evctl.Severity{"envelope/header-known": evctl.Error})
	p.want(t, "valid", "events", prefix(2)+jsonEvent("paid.json", `{"id":"a"}`))
	p.want(t, "valid", "events", prefix(1)+avroEvent("paid.json", "\x00\x02a")[5:])
	p.want(t, "refused", "events", avroEvent("paid.json", "\x00\x00"))
	if err := p.ValidateForTopic(envelope.Reader(evctl.SchemaRef{Subject: "paid.avro"}), "plain.avro", nil, []byte(prefix(1)+"\x02a")); err != nil {
		t.Error(err)
	}
}

func TestEmbeddedFilesKnowRetiredVersions(t *testing.T) {
	files, err := envelope.FromFS(fstest.MapFS{
		"events/a/1.json": {Data: []byte(`{"properties":{"old":{}}}`)}, "events/a/2.json": {Data: []byte(`{"properties":{"new":{}}}`)},
		"events/a/subject.yaml": {Data: []byte("retired: [{versions: [1], reason: unused}]")},
	})
	if err != nil {
		t.Fatal(err)
	}
	options := files.Options()
	options.Topics["plain.a"] = envelope.TopicOptions{Subject: "a"}
	wantRule(t, newValidator(t, files, options), `{"old":1}`, "payload-unknown-field")
}

func TestOnlyAFullNameOrADeadLetterExemptsAnEvent(t *testing.T) {
	files, _ := reviewedSources(t, reviewedOptions(evctl.Mode{}))
	p, event := newProducer(t, files, nil), jsonEvent("not.registered", "{}")
	p.want(t, "unchecked", "dlq", event)
	p.want(t, "refused", "logs.a", event)
	headers := []envelope.Header{{Key: "kafka_dlt-exception-fqcn"}, {Key: "kafka_dlt-original-topic", Value: []byte("main")}}
	p.want(t, "unchecked", "main-dlt", event, headers...)
	headers = append(headers, envelope.Header{Key: "kafka_dlt-original-topic", Value: []byte("main-retry")})
	p.want(t, "unchecked", "main-retry", event, headers...)
	p.want(t, "refused", "main", event, headers...)
}

func TestLogOfTopicsAndIDsIsLimited(t *testing.T) {
	var log loadLog
	files, _ := reviewedSources(t, reviewedOptions(evctl.Mode{}))
	v := newValidator(t, files, log.watch(files.Options()))
	for i := range 10_000 {
		for _, topic := range []string{"dlq", "logs.a", "json", "prod.json", fmt.Sprint("t", i)} {
			if err := v.ValidateForTopic(envelope.Writer(), topic, nil, []byte(prefix(uint32(100+i))+`{"id":"secret"}`)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for text, want := range map[string]int{
		`configured_topics="any, avro,`: 100, "topic=prod.json": 1, "further topics": 1, "header-known": 1, "topic=dlq": 0, "topic=logs": 0, "secret": 0,
	} {
		if got := strings.Count(log.text.String(), text); got != want {
			t.Errorf("%s is logged %d times, want %d", text, got, want)
		}
	}
}
