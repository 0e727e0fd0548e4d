package envelope_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
)

const (
	avroPaidWithNote = `{"type":"record","name":"Paid","fields":[{"name":"id","type":"string"},{"name":"note","type":"string","default":""}]}`
	twoMessages      = `syntax = "proto3"; package shop; message Created { int32 count = 1; } message Cancelled { string reason = 1; }`
	ownEnvelope      = `{"event_id":"e","event_type":"Opened","schema_version":1,"aggregate_version":1,"payload":{}}`
)

// producerBundle has the ids from 101, which belong to another registry than producerRegistry.
func producerBundle(t *testing.T) *envelope.Files {
	r := &memoryRegistry{}
	r.register("OrderPaid", evctl.Avro, avroPaid)
	r.register("events", evctl.Protobuf, twoMessages)
	r.register("ledger", evctl.JSON, `{"required":["event_id"],"properties":{"event_id":{},"event_type":{},"schema_version":{},"aggregate_version":{},"payload":{"type":"object"}}}`)
	r.register("journal", evctl.Avro, `{"type":"record","name":"Own","fields":[{"name":"event_id","type":"int"},{"name":"event_type","type":"int"},
		{"name":"schema_version","type":"int"},{"name":"aggregate_version","type":"int"},{"name":"payload","type":"int"}]}`)
	for _, s := range r.schemas {
		s.ID += 100
	}
	data, err := envelope.BundleSchemas(r.schemas, envelope.Options{Topics: map[string]envelope.TopicOptions{
		"orders": {Subject: "OrderPaid"}, "cancelled": {Subject: "shop.Cancelled"}, "ledger": {Subject: "ledger"},
		"journal": {Subject: "journal"}, "other*": {Unchecked: true},
	}})
	if err != nil {
		t.Fatal(err)
	}
	files, err := envelope.FromBundle(data)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// producerRegistry numbers its schemas from 1.
func producerRegistry() *memoryRegistry {
	r := &memoryRegistry{}
	r.register("legacy", evctl.Avro, avroPaid)
	for _, subject := range []string{"legacy", "orders-value", "Paid", "refunds-value"} {
		r.register(subject, evctl.Avro, avroPaidWithNote)
	}
	r.register("orders-value", evctl.Avro, strings.Replace(avroPaid, "Paid", "Refund", 1))
	r.register("cancelled-value", evctl.Protobuf, twoMessages+" message Added {}")
	return r
}

// A producer remembers the judgement of its last record.
type producer struct {
	*envelope.Validator
	last envelope.Judgement
}

func newProducer(t *testing.T, files *envelope.Files, severities map[string]evctl.Severity) *producer {
	p, options := &producer{}, files.Options()
	options.RequireAll, options.Rules, options.Logger = true, severities, slog.New(slog.DiscardHandler)
	options.Observer = func(j envelope.Judgement) { p.last = j }
	p.Validator = newValidator(t, files, options)
	return p
}

// want checks the result, or "warned" for a valid record with an unknown id.
func (p *producer) want(t *testing.T, want, topic, value string, headers ...envelope.Header) {
	t.Helper()
	err := p.ValidateForTopic(envelope.Writer(), topic, headers, []byte(value))
	got := p.last.Result()
	if slices.Contains(slices.Collect(p.last.Warnings.Rules()), "envelope/header-known") {
		got = "warned"
	}
	if invalid, ok := errors.AsType[*envelope.InvalidError](err); got != want || ok && invalid.Temporary() {
		t.Errorf("%s %q: got %s (%v), want %s", topic, value, got, err, want)
	}
}

type producerCase struct {
	topic, value        string
	joined, down, alone string // the result with a registry, in its outage, and without a registry
}

func producerCases() map[string]producerCase {
	event := jsonEvent("not.registered", "{}")
	return map[string]producerCase{
		"bundled content":        {"orders", prefix(1) + "\x02a", "valid", "warned", "warned"},
		"cut":                    {"orders", prefix(1) + "\x02", "refused", "refused", "refused"},
		"newer, by history":      {"orders", prefix(2) + "\x02a\x00", "valid", "refused", "refused"},
		"newer, by topic":        {"orders", prefix(3) + "\x02a\x00", "valid", "refused", "refused"},
		"newer, by record name":  {"orders", prefix(4) + "\x02a\x00", "valid", "refused", "refused"},
		"newer, cut to the old":  {"orders", prefix(3) + "\x02a", "refused", "warned", "warned"},
		"another subject":        {"orders", prefix(5) + "\x02a\x00", "refused", "refused", "refused"},
		"another record":         {"orders", prefix(6) + "\x02a", "refused", "warned", "warned"},
		"bundled id":             {"orders", prefix(101) + "\x02a", "refused", "warned", "valid"},
		"unknown Glue id":        {"orders", "\x03\x000123456789abcdef\x02a", "refused", "warned", "warned"},
		"message":                {"cancelled", "\x0a\x01a", "valid", "valid", "valid"},
		"other message":          {"cancelled", "\x08\x01", "refused", "refused", "refused"},
		"message by index":       {"cancelled", prefix(7) + "\x02\x02\x0a\x01a", "valid", "warned", "warned"},
		"other message by index": {"cancelled", prefix(7) + "\x00\x08\x01", "refused", "refused", "refused"},
		"own envelope":           {"ledger", ownEnvelope, "valid", "valid", "valid"},
		"faulty own envelope":    {"ledger", strings.Replace(ownEnvelope, "{}", "1", 1), "refused", "refused", "refused"},
		"own envelope with id":   {"ledger", prefix(99) + ownEnvelope, "refused", "warned", "warned"},
		"own envelope in Avro":   {"journal", "\x02\x02\x02\x02\x02", "valid", "valid", "valid"},
		"unchecked JSON":         {"other", `{"event_id":1,"event_type":2}`, "unchecked", "unchecked", "unchecked"},
		"unchecked bytes":        {"other", prefix(5) + "x", "unchecked", "unchecked", "unchecked"},
		"unchecked, event":       {"other", event, "refused", "refused", "refused"},
		"unchecked, cut event":   {"other", event[:len(event)-3], "refused", "refused", "refused"},
	}
}

func TestBundleWithAndWithoutRegistry(t *testing.T) {
	files := producerBundle(t)
	for name, c := range producerCases() {
		t.Run(name, func(t *testing.T) {
			joined := newProducer(t, files.WithRegistry(producerRegistry()), nil)
			for range 2 {
				joined.want(t, c.joined, c.topic, c.value)
				if err := joined.Refresh(t.Context(), files.WithRegistry(producerRegistry())); err != nil {
					t.Fatal(err)
				}
			}
			newProducer(t, files.WithRegistry(&memoryRegistry{down: true}), nil).want(t, c.down, c.topic, c.value)
			newProducer(t, files, nil).want(t, c.alone, c.topic, c.value)
		})
	}
}

func TestUnknownIDFollowsTheSeverityAndTheRole(t *testing.T) {
	guid := envelope.Header{Key: wire.Header, Value: []byte("\x010123456789abcdef")}
	for _, files := range []*envelope.Files{producerBundle(t), producerBundle(t).WithRegistry(&memoryRegistry{down: true})} {
		for severity, want := range map[evctl.Severity]string{evctl.Error: "refused", evctl.Warning: "warned", evctl.Off: "valid"} {
			newProducer(t, files, map[string]evctl.Severity{"envelope/header-known": severity}).want(t, want, "orders", "\x02a", guid)
		}
		if newProducer(t, files, nil).ValidateForTopic(envelope.Reader(evctl.SchemaRef{}), "orders", nil, []byte(prefix(1)+"\x02a")) == nil {
			t.Error("a reader accepts an unknown id")
		}
	}
}

func TestJoinedRegistryRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := producerRegistry()
		registry.down, registry.delay = true, 10*time.Second
		p := newProducer(t, producerBundle(t).WithRegistry(registry), nil)
		var waited time.Duration
		for range 60 {
			p.want(t, "warned", "orders", prefix(1)+"\x02a")
			waited += p.last.Elapsed
			time.Sleep(time.Second)
		}
		if waited > 3*time.Second {
			t.Errorf("records waited %s on the fake clock", waited)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		registry.down, registry.delay = false, 0
		p.want(t, "valid", "orders", prefix(1)+"\x02a")
	})
}

func TestDeadLettersPassOnUnlistedTopics(t *testing.T) {
	p := newProducer(t, producerBundle(t), nil)
	for _, key := range []string{"kafka_dlt-original-topic", "__connect.errors.topic"} {
		for topic, want := range map[string]string{"dlt": "unchecked", "other": "unchecked", "orders": "refused"} {
			p.want(t, want, topic, ownEnvelope, envelope.Header{Key: key, Value: []byte("a")})
		}
	}
	for _, value := range [][]byte{nil, []byte("text"), []byte(`{"event_type":"a"}`)} {
		if err := p.ValidateForTopic(envelope.Writer(), "dlt", nil, value); err == nil || !strings.Contains(err.Error(), "unchecked: true") {
			t.Errorf("%q: got %v, want a refusal that names the setting", value, err)
		}
	}
}

func TestAnyUnretiredVersionOfARegistryAcceptsARecord(t *testing.T) {
	registry := &memoryRegistry{}
	for _, field := range []string{"retired", "mine", "theirs"} {
		registry.register("a", evctl.JSON, `{"properties":{"`+field+`":{}}}`).Retired = field == "retired"
	}
	options := envelope.Options{Topics: map[string]envelope.TopicOptions{"plain.a": {Subject: "a"}}}
	wantRule(t, newValidator(t, registry, options), `{"mine":1}`, "")
	wantRule(t, newValidator(t, registry, options), `{"retired":1}`, "payload-unknown-field")
	wantRule(t, newValidator(t, listed{registry}, options), `{"mine":1}`, "")
}

func TestViolationNamesAMissingField(t *testing.T) {
	err := newProducer(t, producerBundle(t), nil).ValidateForTopic(envelope.Writer(), "ledger", nil, []byte("{}"))
	if invalid, ok := errors.AsType[*envelope.InvalidError](err); !ok || invalid.Violations()[0].Field() != "/event_id" {
		t.Errorf("got %v, want the field /event_id", err)
	}
}

func TestJoinedRegistrySuppliesAnOutsideImport(t *testing.T) {
	registry := &memoryRegistry{}
	remote := registry.register("orders-value", evctl.Protobuf, `syntax = "proto3"; import "outside.proto"; message Paid { int32 n = 1; }`)
	local := *remote
	local.Subject, local.Opaque = "paid", []string{"outside.proto"}
	remote.Refs = map[string]*evctl.Schema{"outside.proto": {Format: evctl.Protobuf, File: "outside.proto", Text: []byte(`syntax = "proto3";`)}}
	data, err := envelope.BundleSchemas([]*evctl.Schema{&local}, envelope.Options{Topics: map[string]envelope.TopicOptions{"plain.a": {Subject: "paid"}}})
	if err != nil {
		t.Fatal(err)
	}
	files, err := envelope.FromBundle(data)
	if err != nil {
		t.Fatal(err)
	}
	wantRule(t, newValidator(t, files.WithRegistry(registry), files.Options()), prefix(1)+"\x00\x08\x01", "")
}

func TestUncheckedTopicTellsEnvelopesApart(t *testing.T) {
	registry := &memoryRegistry{}
	registry.register("other-value", evctl.Avro, `{"type":"record","name":"Own","fields":[{"name":"event_id","type":"string"},
		{"name":"event_type","type":"string"},{"name":"payload","type":"string"}]}`)
	p := newProducer(t, producerBundle(t).WithRegistry(registry), nil)
	p.want(t, "unchecked", "other", prefix(1)+"\x02a\x02a\x02a")
	for _, payload := range []string{"{}", `{"a":"` + strings.Repeat("x", envelope.DefaultMaxBytes) + `"}`} {
		p.want(t, "unchecked", "other", `{"event_id":"1","event_type":"login","payload":`+payload+"}")
		for _, field := range []string{"event_id", "event_type", "aggregate_version", "payload"} {
			p.want(t, "refused", "other", strings.Replace(jsonEvent("ledger", payload), field, "x", 1))
		}
	}
}

func TestMessageOfARegistryLoadsOnDemand(t *testing.T) {
	for subject, value := range map[string]string{"any": prefix(1) + "\x02\x02\x0a\x01a", "plain.a-value": "\x0a\x01a"} {
		registry := &memoryRegistry{}
		registry.register(subject, evctl.Protobuf, twoMessages)
		options := envelope.Options{FetchTimeout: time.Minute, Topics: map[string]envelope.TopicOptions{"plain.a": {Subject: "shop.Cancelled"}}}
		wantRule(t, newValidator(t, registry, options), value, "")
	}
}

func TestJoinedRegistryComparesTypes(t *testing.T) {
	for _, subject := range []string{"ledger", "ledger-value"} {
		registry := &memoryRegistry{}
		registry.register(subject, evctl.JSON, `{"title":"User","required":["u"],"properties":{"u":{},"payload":{}}}`)
		registry.register(subject, evctl.JSON, `{"title":"Renamed","required":["event_id"],"properties":{"event_id":{},"n":{}}}`)
		registry.register("legacy", evctl.Avro, avroPaid)
		registry.register("legacy", evctl.Avro, strings.Replace(avroPaid, "Paid", "Refund", 1))
		registry.register("legacy", evctl.Avro, strings.Replace(avroPaid, `"Paid"`, `"Settled","aliases":["Paid"]`, 1))
		registry.register(subject, evctl.JSON, `{"title":"User","required":["payload"],"properties":{"payload":{}}}`)
		p := newProducer(t, producerBundle(t).WithRegistry(registry), nil)
		p.want(t, "refused", "ledger", prefix(1)+`{"u":1}`)
		p.want(t, "valid", "ledger", prefix(2)+`{"event_id":1,"n":1}`)
		p.want(t, "refused", "orders", prefix(4)+"\x02a")
		p.want(t, "valid", "orders", prefix(5)+"\x02a")
		p.want(t, "refused", "ledger", prefix(6)+`{"payload":{}}`)
	}
}

func TestUnknownSubjectListsTheBundledSubjects(t *testing.T) {
	options := envelope.Options{RequireAll: true, Topics: map[string]envelope.TopicOptions{"books": {Subject: "books-value"}}}
	_, err := envelope.NewValidator(t.Context(), producerBundle(t), options)
	if !errors.Is(err, evctl.ErrNotFound) || !strings.Contains(err.Error(), "ledger") {
		t.Errorf("got %v, want an error that names the subject ledger", err)
	}
}

func TestPayloadFaultPrecedesAnUnknownID(t *testing.T) {
	err := newProducer(t, producerBundle(t), nil).ValidateForTopic(envelope.Writer(), "ledger", nil, []byte(prefix(9)+`{"a":1,"b":1,"c":1}`))
	invalid, ok := errors.AsType[*envelope.InvalidError](err)
	if !ok || invalid.Violations()[0].Field() != "/event_id" || !strings.Contains(err.Error(), "--registry") {
		t.Errorf("got %v, want the field /event_id first, and the registry option", err)
	}
}

func TestHungRegistryDelaysAnUncheckedTopicOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProducer(t, producerBundle(t).WithRegistry(&memoryRegistry{delay: 20 * time.Second}), nil)
		p.want(t, "unchecked", "other", prefix(1)+"x")
		p.want(t, "unchecked", "other", prefix(2)+"x")
		if p.last.Elapsed > 100*time.Millisecond {
			t.Errorf("the second id waited %s on the fake clock", p.last.Elapsed)
		}
		time.Sleep(time.Minute)
	})
}

// A uuidRegistry takes the last byte of a UUID for the id.
type uuidRegistry struct{ *memoryRegistry }

func (r uuidRegistry) Called(ctx context.Context, name wire.Name) ([]*evctl.Schema, error) {
	return r.memoryRegistry.Called(ctx, wire.Name{ID: uint32(name.UUID[15])})
}

func TestJoinedRegistryResolvesUUIDs(t *testing.T) {
	p := newProducer(t, producerBundle(t).WithRegistry(uuidRegistry{producerRegistry()}), nil)
	for uuid, want := range map[string]string{"0123456789abcde\x03": "valid", "0123456789abcde\x05": "refused"} {
		p.want(t, want, "orders", "\x02a\x00", envelope.Header{Key: wire.Header, Value: []byte("\x01" + uuid)})
		p.want(t, want, "orders", "\x03\x00"+uuid+"\x02a\x00")
	}
}
