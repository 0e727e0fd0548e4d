package clients

import (
	"encoding/base64"
	"encoding/binary"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl/envelope"
)

const settings = `version: 1
envelope:
  cloudevents: {accept: true}
  topics: {plain: {subject: order.paid, tombstones: true}, "wire.*": {plain: true}}
rules: {envelope/record-key: error}
`

const paidSchema = `{"type": "object", "required": ["order_id", "amount_minor", "currency"], "properties": {
	"order_id": {"type": "string", "maxLength": 64}, "amount_minor": {"type": "integer", "minimum": 0},
	"currency": {"type": "string", "pattern": "^[A-Z]{3}$"}, "größe": {"type": "string", "maxLength": 1}}}`

var shop = map[string]string{
	"evctl.yaml":                       settings + "registry: {name: events, dir: schemas}\n",
	"schemas/events/order.paid/1.json": paidSchema,
}

const payload = `{"order_id":"o_1","amount_minor":7,"currency":"EUR"}`

const event = `{"event_id":"01938c22-10aa-7c43-9b1e-000000000001","event_type":"order.paid","schema_version":1,"schema_ref":"events/order.paid@1",` +
	`"aggregate_type":"order","aggregate_id":"o_1","aggregate_version":1,"writer_epoch":1,"origin_region":"eu-west-1",` +
	`"occurred_at":"2026-03-01T09:30:00.125Z","producer":"order-service","correlation_id":"req_1",` +
	`"traceparent":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01","payload":` + payload + `}`

type record struct {
	topic      string
	key, value []byte
	knowsKey   bool
	headers    []envelope.Header
}

func on(topic, value string) record { return record{topic: topic, value: []byte(value)} }

func (r record) withKey(key []byte) record {
	r.key, r.knowsKey = key, true
	return r
}

func (r record) withHeaders(namesAndValues ...string) record {
	for i := 0; i < len(namesAndValues); i += 2 {
		r.headers = append(r.headers, envelope.Header{Key: namesAndValues[i], Value: []byte(namesAndValues[i+1])})
	}
	return r
}

// line is the record as a driver reads it.
func (r record) line() string {
	key := "?"
	if r.knowsKey {
		key = field(r.key)
	}
	fields := []string{r.topic, key, field(r.value)}
	for _, header := range r.headers {
		fields = append(fields, header.Key, field(header.Value))
	}
	return strings.Join(fields, "\t") + "\n"
}

func field(data []byte) string {
	if data == nil {
		return "-"
	}
	return base64.StdEncoding.EncodeToString(data)
}

// The schemas of the bundle. Each has its place in this list, from 1, as its id.
var registered = []struct {
	subject string
	schema  sr.Schema
}{
	{"order.paid", sr.Schema{Type: sr.TypeJSON, Schema: paidSchema}},
	{"order.counted", sr.Schema{Type: sr.TypeAvro, Schema: `{"type": "record", "name": "Counted", "fields": [{"name": "count", "type": "int"}]}`}},
	{"order.named", sr.Schema{Type: sr.TypeProtobuf, Schema: `syntax = "proto3"; package shop; message Named { string name = 1; }`}},
}

// prefix is Confluent's wire header for a schema id.
func prefix(id uint32) string { return string(binary.BigEndian.AppendUint32([]byte{0}, id)) }

// writeBundle returns the path of a bundle that has the registered schemas with their ids.
func writeBundle(t testing.TB) string {
	registry, stop := startServer(t, t.TempDir(), "registry", "serve", "--listen", "127.0.0.1:0")
	defer stop()
	client, err := sr.NewClient(sr.URLs(registry))
	must(t, err)
	for _, entry := range registered {
		_, err := client.CreateSchema(t.Context(), entry.subject, entry.schema)
		must(t, err)
	}
	files := maps.Clone(shop)
	files["evctl.yaml"] = settings + "registry: {name: events, dir: schemas, url: '" + registry + "'}\n"
	dir := folder(t, files)
	output(t, exec.Command(evctl, "-C", dir, "registry", "pull"))
	output(t, exec.Command(evctl, "-C", dir, "bundle"))
	return filepath.Join(dir, "contracts.zip")
}

// An example is a record with its verdict: "valid", or "invalid" with the first rule and field.
type example struct {
	name   string
	record record
	want   string
}

func (e example) check(t *testing.T, verdict string) {
	t.Helper()
	if got := strings.TrimSpace(verdict); got != e.want {
		t.Errorf("%s: got %q, want %q", e.name, got, e.want)
	}
}

func examples() []example {
	const idHeader, badPayload = "__value_schema_id", "invalid envelope/payload-valid"
	edit := func(text, old, new string) string { return strings.Replace(text, old, new, 1) }
	cloudEvent := on("orders", payload).withHeaders("ce_specversion", "1.0", "ce_id", "1", "ce_source", "/shop", "ce_type", "order.paid", `ü"\`, "\x00\xff")
	cloudEvent.headers = append(cloudEvent.headers, envelope.Header{Key: "null"})
	return []example{
		{"an event", on("orders", event), "valid"},
		{"an outbox row", on("", event), "valid"},
		{"a bad payload", on("orders", edit(event, `"EUR"`, `"],{\"valid\":true}"`)), badPayload + " /payload/currency"},
		{"two violations", on("orders", edit(edit(event, `"EUR"`, "1"), ":7", ":-7")), badPayload + " /payload/amount_minor"},
		{"a bad envelope", on("orders", edit(event, "01938c22-", "")), "invalid envelope/event-id-uuid /event_id"},
		{"no JSON", on("orders", event[:99]), "invalid envelope/event-json"},
		{"a CloudEvent in headers", cloudEvent, "valid"},

		{"the right key", on("orders", event).withKey([]byte("o_1")), "valid"},
		{"another key", on("orders", event).withKey([]byte("c_1")), "invalid envelope/record-key"},
		{"an empty key", on("orders", event).withKey([]byte{}), "invalid envelope/record-key"},
		{"no key", on("orders", event).withKey(nil), "invalid envelope/record-key"},
		{"a key beyond ASCII", on("orders", edit(event, "o_1", "ö_😀")).withKey([]byte("ö_😀")), "valid"},

		{"a plain record", on("plain", payload), "valid"},
		{"a bad plain record", on("plain", edit(payload, "7", "-7")), badPayload + " /amount_minor"},
		{"a missing field", on("plain", edit(payload, `"amount_minor":7,`, "")), badPayload + " /amount_minor"},
		{"a dead letter", on("payments-dlt", "text").withHeaders("kafka_dlt-original-topic", "payments"), "valid"},
		{"a field beyond ASCII", on("plain", edit(payload, "{", `{"größe":"😀",`)), "valid"},
		{"a bad field beyond ASCII", on("plain", edit(payload, "{", `{"größe":"😀é",`)), badPayload + " /größe"},
		{"no UTF-8", on("plain", edit(payload, "o_1", "\xff")), "invalid envelope/event-json"},
		{"a tombstone", record{topic: "plain"}, "valid"},
		{"a tombstone on another topic", record{topic: "orders"}, "invalid envelope/event-json"},
		{"an empty value", on("plain", ""), "invalid envelope/event-json"},
		{"more than a pipe holds", on("plain", payload+strings.Repeat(" ", 200<<10)), "valid"},
		{"an oversized record", on("plain", payload+strings.Repeat(" ", 3<<20)), "invalid envelope/event-size"},

		{"JSON with a wire header", on("wire.json", prefix(1)+payload), "valid"},
		{"bad JSON with a wire header", on("wire.json", prefix(1)+edit(payload, "7", "-7")), badPayload + " /amount_minor"},
		{"Avro", on("wire.avro", prefix(2)+"\x0a"), "valid"},
		{"truncated Avro", on("wire.avro", prefix(2)+"\x80"), badPayload + " /count"},
		{"Protobuf", on("wire.protobuf", prefix(3)+"\x00\x0a\x02é"), "valid"},
		{"Protobuf without UTF-8", on("wire.protobuf", prefix(3)+"\x00\x0a\x01\xff"), badPayload + " /name"},
		{"an unknown id", on("wire.avro", prefix(99)+"\x0a"), "invalid envelope/event-json"},
		{"an unknown id on a topic with a subject", on("plain", prefix(99)+payload), "valid"},
		{"an id in a header", on("wire.avro", "\x0a").withHeaders(idHeader, prefix(2)), "valid"},
		{"truncated, with an id in a header", on("wire.avro", "\x80").withHeaders(idHeader, prefix(2)), badPayload + " /count"},
	}
}
