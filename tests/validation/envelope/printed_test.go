package envelope

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/bufbuild/protocompile"
	"github.com/hamba/avro/v2"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/envelopeschema"
)

func writeAvro(schema string, fields map[string]any) ([]byte, error) {
	parsed, err := avro.ParseWithCache(schema, "", &avro.SchemaCache{})
	if err != nil {
		return nil, err
	}
	return avro.Marshal(parsed, fields)
}

// writeProtobuf starts the message with the index of the file's first message.
func writeProtobuf(t *testing.T, schema string, fields map[string]any) ([]byte, error) {
	files := &protocompile.SourceResolver{Accessor: protocompile.SourceAccessorFromMap(map[string]string{"e.proto": schema})}
	compiled, err := (&protocompile.Compiler{Resolver: protocompile.WithStandardImports(files)}).Compile(t.Context(), "e.proto")
	if err != nil {
		return nil, err
	}
	text, _ := json.Marshal(fields)
	message := dynamicpb.NewMessage(compiled[0].Messages().Get(0))
	if err := protojson.Unmarshal(text, message); err != nil {
		return nil, err
	}
	return proto.MarshalOptions{}.MarshalAppend([]byte{0}, message)
}

func TestSerializersWriteEventsWithThePrintedSchemas(t *testing.T) {
	payloads := []struct {
		eventType, data string
		valid           bool
	}{
		{"in.json", `{"n":1}`, true}, {"in.json", `{"n":"1"}`, false},
		{"in.avro", "\x0a", true}, {"in.avro", "\x0a\x0a", false},
		{"in.proto", "\x08\x01", true}, {"in.proto", "", true}, {"in.proto", "\x08", false},
	}
	for _, version := range []int{1, 2} {
		for schemaType, format := range map[string]evctl.Format{"avro": evctl.Avro, "protobuf": evctl.Protobuf} {
			schema, err := envelopeschema.Text(version, schemaType)
			if err != nil {
				t.Fatal(err)
			}
			v := withEnvelopeSchema(t, format, schema)
			for i, p := range payloads {
				fields := map[string]any{
					"event_id": envelope.NewEventID(), "event_type": p.eventType, "schema_version": int64(1),
					"aggregate_type": "parcel", "aggregate_id": "p_1", "aggregate_version": int64(1),
					"occurred_at": time.Unix(1772357400, 125456789), "producer": "depot", "correlation_id": "", "payload": []byte(p.data),
				}
				if i%2 == 0 {
					fields["traceparent"] = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
				}
				if version == 2 {
					fields["schema_ref"], fields["writer_epoch"], fields["origin_region"] = "events/"+p.eventType+"@1", int64(1), "eu"
				}
				var record []byte
				if format == evctl.Avro {
					record, err = writeAvro(string(schema), fields)
				} else {
					record, err = writeProtobuf(t, string(schema), fields)
				}
				if err != nil {
					t.Fatal(err)
				}
				if err := v.Validate(fmt.Appendf(nil, "\x00\x00\x00\x00\x07%s", record)); (err == nil) != p.valid {
					t.Errorf("version %d in %s, with %s %q: %v", version, schemaType, p.eventType, p.data, err)
				}
			}
		}
	}
}

// withEnvelopeSchema returns a validator that knows the envelope's schema by the id 7.
func withEnvelopeSchema(t *testing.T, format evctl.Format, text []byte) *envelope.Validator {
	schema := func(subject string, id uint32, format evctl.Format, text string) *evctl.Schema {
		return &evctl.Schema{SchemaRef: evctl.SchemaRef{Registry: "events", Subject: subject, Version: 1}, ID: id, Format: format, Text: []byte(text)}
	}
	bundle, err := envelope.BundleSchemas([]*evctl.Schema{
		schema("parcels-value", 7, format, string(text)),
		schema("in.json", 1, evctl.JSON, `{"type":"object","properties":{"n":{"type":"integer"}}}`),
		schema("in.avro", 2, evctl.Avro, `{"type":"record","name":"A","fields":[{"name":"n","type":"int"}]}`),
		schema("in.proto", 3, evctl.Protobuf, `syntax = "proto3"; message P { int32 n = 1; }`),
	}, envelope.Options{})
	if err != nil {
		t.Fatal(err)
	}
	source, err := envelope.FromBundle(bundle)
	if err != nil {
		t.Fatal(err)
	}
	v, err := envelope.NewValidator(t.Context(), source, envelope.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return v
}
