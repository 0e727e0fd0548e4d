// Command go calls the registry at the URL in its argument with confluent-kafka-go,
// and prints "ok NAME" or "FAIL NAME: REASON" for each call.
package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	sr "github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/rest"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/test"
	"google.golang.org/protobuf/proto"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// client returns a new client, whose cache cannot answer for the server.
func client() sr.Client { return must(sr.NewClient(sr.NewConfig(os.Args[1]))) }

func check(name string, want any, call func(sr.Client) any) {
	defer func() {
		if p := recover(); p != nil {
			fmt.Printf("FAIL %s: %v\n", name, p)
		}
	}()
	if got := call(client()); fmt.Sprint(got) != fmt.Sprint(want) {
		panic(fmt.Sprintf("got %v, want %v", got, want))
	}
	fmt.Println("ok", name)
}

func code(_ any, err error) any {
	if refusal, ok := errors.AsType[*rest.Error](err); ok {
		return refusal.Code
	}
	return err
}

func record(fields string) sr.SchemaInfo {
	return sr.SchemaInfo{Schema: `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}` + fields + `]}`}
}

func main() {
	calls()
	for _, mode := range []string{"prefix", "header", "latest"} {
		roundTrips(mode)
	}
}

func calls() {
	const s = "orders-value"
	first, second, breaking := record(""), record(`,{"name":"n","type":"int","default":0}`), record(`,{"name":"m","type":"int"}`)
	second.Metadata = &sr.Metadata{Properties: map[string]string{"owner": "sales"}}
	v1 := must(client().RegisterFullResponse(s, first, false))
	check("Register again", v1.ID, func(c sr.Client) any { return must(c.Register(s, first, false)) })
	check("RegisterFullResponse", 2, func(c sr.Client) any { return must(c.RegisterFullResponse(s, second, true)).Version })
	check("Register incompatible", 409, func(c sr.Client) any { return code(c.Register(s, breaking, false)) })
	check("Register invalid", 42201, func(c sr.Client) any { return code(c.Register(s, record("{"), false)) })
	check("GetBySubjectAndID", first.Schema, func(c sr.Client) any { return must(c.GetBySubjectAndID(s, v1.ID)).Schema })
	check("GetByGUID", first.Schema, func(c sr.Client) any { return must(c.GetByGUID(v1.GUID)).Schema })
	check("GetSubjectsAndVersionsByID", "[{orders-value 1}]", func(c sr.Client) any { return must(c.GetSubjectsAndVersionsByID(v1.ID)) })
	check("GetID", v1.ID, func(c sr.Client) any { return must(c.GetID(s, first, false)) })
	check("GetIDFullResponse", v1.GUID, func(c sr.Client) any { return must(c.GetIDFullResponse(s, first, false)).GUID })
	check("GetID unknown", 40403, func(c sr.Client) any { return code(c.GetID(s, breaking, false)) })
	check("GetLatestSchemaMetadata", 2, func(c sr.Client) any { return must(c.GetLatestSchemaMetadata(s)).Version })
	check("GetSchemaMetadata", v1.ID, func(c sr.Client) any { return must(c.GetSchemaMetadata(s, 1)).ID })
	check("GetLatestWithMetadata", 2, func(c sr.Client) any {
		return must(c.GetLatestWithMetadata(s, second.Metadata.Properties, false)).Version
	})
	check("GetAllVersions", "[1 2]", func(c sr.Client) any { return must(c.GetAllVersions(s)) })
	check("GetVersion", 1, func(c sr.Client) any { return must(c.GetVersion(s, first, false)) })
	check("GetAllSubjects", "[orders-value]", func(c sr.Client) any { return must(c.GetAllSubjects()) })
	check("GetAllContexts", "[.]", func(c sr.Client) any { return must(c.GetAllContexts()) })
	check("TestCompatibility", true, func(c sr.Client) any { return must(c.TestCompatibility(s, 1, second)) })
	check("TestSubjectCompatibility", false, func(c sr.Client) any { return must(c.TestSubjectCompatibility(s, breaking)) })
	full, backward := sr.Compatibility(sr.Full), sr.Compatibility(sr.Backward)
	check("UpdateCompatibility", full, func(c sr.Client) any { return must(c.UpdateCompatibility(s, full)) })
	check("GetCompatibility", full, func(c sr.Client) any { return must(c.GetCompatibility(s)) })
	check("UpdateDefaultCompatibility", backward, func(c sr.Client) any { return must(c.UpdateDefaultCompatibility(backward)) })
	check("GetDefaultCompatibility", backward, func(c sr.Client) any { return must(c.GetDefaultCompatibility()) })
	group := sr.ServerConfig{CompatibilityUpdate: full, CompatibilityGroup: "major"}
	check("UpdateConfig", "major", func(c sr.Client) any { return must(c.UpdateConfig(s, group)).CompatibilityGroup })
	check("GetConfig", "major", func(c sr.Client) any { return must(c.GetConfig(s, false)).CompatibilityGroup })
	check("UpdateDefaultConfig", "major", func(c sr.Client) any { return must(c.UpdateDefaultConfig(group)).CompatibilityGroup })
	check("GetDefaultConfig", full, func(c sr.Client) any { return must(c.GetDefaultConfig()).CompatibilityLevel })
	check("DeleteSubjectVersion", 1, func(c sr.Client) any { return must(c.DeleteSubjectVersion(s, 1, false)) })
	check("GetSchemaMetadataIncludeDeleted", v1.ID, func(c sr.Client) any { return must(c.GetSchemaMetadataIncludeDeleted(s, 1, true)).ID })
	check("GetVersionIncludeDeleted", 1, func(c sr.Client) any { return must(c.GetVersionIncludeDeleted(s, first, false, true)) })
	check("DeleteSubject", "[2]", func(c sr.Client) any { return must(c.DeleteSubject(s, false)) })
	check("DeleteSubject permanently", "[1 2]", func(c sr.Client) any { return must(c.DeleteSubject(s, true)) })
	check("GetAllVersions unknown", 40401, func(c sr.Client) any { return code(c.GetAllVersions(s)) })
}

type Parcel struct {
	ID    string `json:"id" avro:"id"`
	Grams int64  `json:"grams" avro:"grams"`
}

// roundTrips registers schemas and sends their ids in the payload or their GUIDs in a
// header, or uses the latest versions.
func roundTrips(mode string) {
	trip := func(format string, base *serde.BaseSerializer, s serde.Serializer, d serde.Deserializer, in, out any) {
		base.Conf.AutoRegisterSchemas, base.Conf.UseLatestVersion = mode != "latest", mode == "latest"
		if mode == "header" {
			base.SchemaIDSerializer = serde.HeaderSchemaIDSerializer
		}
		check(format+" round trip, "+mode, true, func(sr.Client) any {
			topic := strings.ToLower(format)
			headers, payload, err := s.SerializeWithHeaders(topic, in)
			must(0, err)
			must(0, d.DeserializeWithHeadersInto(topic, headers, payload, out))
			if message, ok := in.(proto.Message); ok {
				return proto.Equal(message, out.(proto.Message))
			}
			return *in.(*Parcel) == *out.(*Parcel) && (len(headers) == 1) == (mode == "header")
		})
	}
	a := must(avrov2.NewSerializer(client(), serde.ValueSerde, avrov2.NewSerializerConfig()))
	trip("Avro", &a.BaseSerializer, a, must(avrov2.NewDeserializer(client(), serde.ValueSerde, avrov2.NewDeserializerConfig())), &Parcel{"p1", 7}, &Parcel{})
	j := must(jsonschema.NewSerializer(client(), serde.ValueSerde, jsonschema.NewSerializerConfig()))
	trip("JSON", &j.BaseSerializer, j, must(jsonschema.NewDeserializer(client(), serde.ValueSerde, jsonschema.NewDeserializerConfig())), &Parcel{"p1", 7}, &Parcel{})
	for name, message := range map[string]proto.Message{
		"Protobuf-options":    &test.Author{Name: "a", Works: []string{"w"}},
		"Protobuf-second":     &test.Pizza{Size: "large"},
		"Protobuf-nested":     &test.NestedMessage_InnerMessage{Id: "i"},
		"Protobuf-references": &test.DependencyMessage{IsActive: true, TestMesssage: &test.TestMessage{TestString: "s"}},
	} {
		p := must(protobuf.NewSerializer(client(), serde.ValueSerde, protobuf.NewSerializerConfig()))
		d := must(protobuf.NewDeserializer(client(), serde.ValueSerde, protobuf.NewDeserializerConfig()))
		trip(name, &p.BaseSerializer, p, d, message, message.ProtoReflect().New().Interface())
	}
}
