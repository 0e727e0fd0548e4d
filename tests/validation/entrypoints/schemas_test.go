package entrypoints

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/bufbuild/protocompile"
	hamba "github.com/hamba/avro/v2"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
)

// The subjects: a shared type, a payload that refers to it, and the whole event.
const (
	money = "shop.money"
	paid  = "order.paid"
	whole = "orders.event"
)

type object = map[string]any

// A format writes the schemas, and encodes values with its usual library.
type format struct {
	name evctl.Format
	// schemas refer to each other by file, a path below the layout's root. If file is nil,
	// each schema is self-contained, as Glue requires.
	schemas func(file func(subject string) string) map[string]string
	encode  func(t *testing.T, subject string, value object) []byte
	// badPayload breaks the shared type, so only a resolved reference finds the fault.
	badPayload string
}

func formats() []format {
	return []format{
		{evctl.JSON, jsonSchemas, encodeJSON, `{"total":{"currency":7}}`},
		{evctl.Avro, avroSchemas, encodeAvro, "\x06E\xffR"},
		{evctl.Protobuf, protoSchemas, encodeProto, "\x0a\x05\x0a\x03E\xffR"},
	}
}

var (
	textFields  = []string{"event_id", "event_type", "aggregate_type", "aggregate_id", "occurred_at", "producer", "correlation_id"}
	countFields = []string{"schema_version", "aggregate_version"}
)

func jsonSchemas(file func(string) string) map[string]string {
	texts := map[string]string{money: `{"type":"object","properties":{"currency":{"type":"string"}},"required":["currency"]}`}
	use := func(subject string) string {
		if file == nil {
			return texts[subject]
		}
		return `{"$ref":"` + strings.Repeat("../", strings.Count(file(subject), "/")) + file(subject) + `"}`
	}
	texts[paid] = `{"type":"object","properties":{"total":` + use(money) + `},"required":["total"]}`
	texts[whole] = `{"type":"object","properties":{"event_id":{"type":"string"},"event_type":{"type":"string"},"payload":` + use(paid) + `}}`
	return texts
}

func encodeJSON(_ *testing.T, _ string, value object) []byte { return must(json.Marshal(value)) }

func avroSchemas(file func(string) string) map[string]string {
	texts := map[string]string{money: `{"type":"record","name":"shop.Money","fields":[{"name":"currency","type":"string"}]}`}
	use := func(subject, name string) string {
		if file == nil {
			return texts[subject]
		}
		return `"` + name + `"`
	}
	texts[paid] = `{"type":"record","name":"shop.Paid","fields":[{"name":"total","type":` + use(money, "shop.Money") + `}]}`
	fields := ""
	for _, name := range textFields {
		fields += `{"name":"` + name + `","type":"string"},`
	}
	for _, name := range countFields {
		fields += `{"name":"` + name + `","type":"int"},`
	}
	texts[whole] = `{"type":"record","name":"shop.Event","fields":[` + fields + `{"name":"payload","type":` + use(paid, "shop.Paid") + `}]}`
	return texts
}

func encodeAvro(_ *testing.T, subject string, value object) []byte {
	return must(hamba.Marshal(hamba.MustParse(avroSchemas(nil)[subject]), value))
}

// protoSchemas puts the subject's message first, both in its file and by name.
func protoSchemas(file func(string) string) map[string]string {
	texts := map[string]string{money: "message Price { string currency = 1; }\n"}
	use := func(subject string) string {
		if file == nil {
			return texts[subject]
		}
		return `import "` + file(subject) + "\";\n"
	}
	texts[paid] = "message Paid { Price total = 1; }\n" + use(money)
	fields := ""
	for i, name := range textFields {
		fields += fmt.Sprintf("string %s = %d; ", name, i+1)
	}
	for i, name := range countFields {
		fields += fmt.Sprintf("int64 %s = %d; ", name, i+10)
	}
	texts[whole] = "message Event { " + fields + "Paid payload = 20; }\n" + use(paid)
	for subject, text := range texts {
		texts[subject] = "syntax = \"proto3\";\npackage shop;\n" + text
	}
	return texts
}

func encodeProto(t *testing.T, subject string, value object) []byte {
	files := protocompile.SourceAccessorFromMap(protoSchemas(nil))
	compiler := protocompile.Compiler{Resolver: &protocompile.SourceResolver{Accessor: files}}
	var file protoreflect.FileDescriptor = must(compiler.Compile(t.Context(), subject))[0]
	message := dynamicpb.NewMessage(file.Messages().Get(0))
	if err := protojson.Unmarshal(must(json.Marshal(value)), message); err != nil {
		t.Fatal(err)
	}
	return must(proto.MarshalOptions{Deterministic: true}.Marshal(message))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
