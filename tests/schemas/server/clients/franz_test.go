package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// A session is a client of an empty registry.
type session struct {
	*sr.Client
	t      *testing.T
	ctx    context.Context
	passed int
}

func TestFranz(t *testing.T) {
	onBothStores(t, func(t *testing.T, url string) {
		client, err := sr.NewClient(sr.URLs(url))
		if err != nil {
			t.Fatal(err)
		}
		s := &session{Client: client, t: t, ctx: t.Context()}
		for _, part := range []func(){s.versions, s.references, s.configs, s.modes, s.contexts, s.roundTrips} {
			part()
		}
		t.Logf("%d calls passed", s.passed)
	})
}

// A refusal is an expected error_code.
type refusal int

// want returns a check of a call's results. Values are compared in print.
func (s *session) want(want any) func(any, error) {
	return func(got any, err error) {
		s.t.Helper()
		if code, ok := want.(refusal); ok {
			if response, ok := errors.AsType[*sr.ResponseError](err); ok && response.ErrorCode == int(code) {
				s.passed++
				return
			}
		} else if err == nil && fmt.Sprint(brief(got)) == fmt.Sprint(want) {
			s.passed++
			return
		}
		s.t.Errorf("got %v, %v; want %v", brief(got), err, want)
	}
}

// brief reduces a response to what identifies it.
func brief(response any) any {
	switch r := response.(type) {
	case sr.SubjectSchema:
		return fmt.Sprintf("%s@%d", r.Subject, r.Version)
	case []sr.SubjectSchema:
		var all []string
		for _, version := range r {
			all = append(all, fmt.Sprint(brief(version)))
		}
		return slices.Sorted(slices.Values(all))
	case sr.Schema:
		return r.Schema
	case sr.CheckCompatibilityResult:
		return fmt.Sprint(r.Is, len(r.Messages) > 0)
	}
	return response
}

func (s *session) create(subject string, schema sr.Schema) sr.SubjectSchema {
	s.t.Helper()
	created, err := s.CreateSchema(s.ctx, subject, schema)
	if err != nil {
		s.t.Fatal(err)
	}
	s.passed++
	return created
}

func (s *session) with(params ...sr.Param) context.Context { return sr.WithParams(s.ctx, params...) }

func record(name, fields string) sr.Schema {
	return sr.Schema{Schema: `{"type":"record","name":"` + name + `","fields":[{"name":"id","type":"string"}` + fields + `]}`}
}

func (s *session) versions() {
	ctx, deleted := s.ctx, s.with(sr.ShowDeleted)
	first, second, breaking := record("Order", ""), record("Order", `,{"name":"n","type":"int","default":0}`), record("Order", `,{"name":"m","type":"int"}`)
	v1 := s.create("orders", first)
	s.want("[AVRO PROTOBUF JSON]")(s.SupportedTypes(ctx))
	s.want(v1.ID)(s.RegisterSchema(ctx, "orders", sr.Schema{Schema: " " + first.Schema + "\n"}, -1, -1))
	s.want("orders@2")(s.CreateSchema(s.with(sr.Normalize), "orders", second))
	s.want("shop/copy@1")(s.CreateSchema(ctx, "shop/copy", first))
	s.want(refusal(409))(s.CreateSchema(ctx, "orders", breaking))
	s.want(refusal(42201))(s.CreateSchema(ctx, "orders", record("Order", "{")))
	s.want("[orders shop/copy]")(s.Subjects(ctx))
	s.want("[shop/copy]")(s.Subjects(s.with(sr.SubjectPrefix("shop"))))
	s.want("[shop/copy]")(s.Subjects(s.with(sr.Offset(1), sr.Limit(1))))
	s.want("[1 2]")(s.SubjectVersions(ctx, "orders"))
	s.want(refusal(40401))(s.SubjectVersions(ctx, "absent"))
	s.want("[orders@1 orders@2]")(s.Schemas(ctx, "orders"))
	s.want("[orders@1 orders@2 shop/copy@1]")(s.AllSchemas(ctx))
	s.want("[orders@2 shop/copy@1]")(s.AllSchemas(s.with(sr.LatestOnly)))
	s.want("orders@2")(s.SchemaByVersion(ctx, "orders", -1))
	s.want(refusal(40402))(s.SchemaByVersion(ctx, "orders", 3))
	s.want(first.Schema)(s.SchemaTextByVersion(ctx, "orders", 1))
	s.want(first.Schema)(s.SchemaByID(ctx, v1.ID))
	s.want(refusal(40403))(s.SchemaByID(ctx, 9999))
	s.want(first.Schema)(s.SchemaTextByID(ctx, v1.ID))
	byGUID, err := s.SchemaByGUID(ctx, v1.GUID)
	s.want(first.Schema)(byGUID.Schema, err)
	s.want(fmt.Sprintf("[{. %d}]", v1.ID))(s.SchemaIDsByGUID(ctx, v1.GUID))
	s.want("[orders shop/copy]")(s.SubjectsByID(ctx, v1.ID))
	s.want("[{orders 1} {shop/copy 1}]")(s.SchemaVersionsByID(ctx, v1.ID))
	s.want("[orders@1 shop/copy@1]")(s.SchemaUsagesByID(ctx, v1.ID))
	s.want("orders@1")(s.LookupSchema(ctx, "orders", first))
	s.want(refusal(40403))(s.LookupSchema(ctx, "orders", breaking))
	s.want("true false")(s.CheckCompatibility(ctx, "orders", 1, second))
	s.want("false true")(s.CheckCompatibility(s.with(sr.Verbose), "orders", -1, breaking))
	s.want("false true")(s.CheckCompatibility(s.with(sr.Verbose), "orders", -2, breaking))

	s.want(refusal(40407))(nil, s.DeleteSchema(ctx, "orders", 2, sr.HardDelete))
	s.want(nil)(nil, s.DeleteSchema(ctx, "orders", 2, sr.SoftDelete))
	s.want("[1]")(s.SubjectVersions(ctx, "orders"))
	s.want("orders@2")(s.SchemaByVersion(deleted, "orders", 2))
	s.want(nil)(nil, s.DeleteSchema(ctx, "orders", 2, sr.HardDelete))
	s.want(refusal(40405))(s.DeleteSubject(ctx, "orders", sr.HardDelete))
	s.want("[1]")(s.DeleteSubject(ctx, "orders", sr.SoftDelete))
	s.want("[orders]")(s.Subjects(s.with(sr.DeletedOnly)))
	s.want("[1]")(s.DeleteSubject(ctx, "orders", sr.HardDelete))
	s.want("[shop/copy]")(s.Subjects(deleted))
}

func (s *session) references() {
	s.create("money", record("Money", ""))
	invoice := record("Invoice", `,{"name":"total","type":"Money"}`)
	s.want(refusal(42201))(s.CreateSchema(s.ctx, "invoices", invoice))
	invoice.References = []sr.SchemaReference{{Name: "Money", Subject: "money", Version: 1}}
	created := s.create("invoices", invoice)
	s.want(invoice.References)(created.References, nil)
	s.want("[invoices@1]")(s.SchemaReferences(s.ctx, "money", 1))
	s.want(refusal(42206))(s.DeleteSubject(s.ctx, "money", sr.SoftDelete))
	resolved := record("Invoice", `,{"name":"total","type":`+record("Money", "").Schema+`}`)
	s.want(resolved.Schema)(s.SchemaByID(s.with(sr.Format("resolved")), created.ID))
}

func level(results []sr.CompatibilityResult) (any, error) { return results[0].Level, results[0].Err }

func mode(results []sr.ModeResult) (any, error) { return results[0].Mode, results[0].Err }

func (s *session) configs() {
	ctx := s.ctx
	initial, _ := level(s.Compatibility(ctx))
	s.want("FORWARD")(level(s.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatForward})))
	s.want("FORWARD")(level(s.Compatibility(ctx)))
	s.want(refusal(40408))(level(s.Compatibility(ctx, "carts")))
	s.want("FORWARD")(level(s.Compatibility(s.with(sr.DefaultToGlobal), "carts")))
	s.want("NONE")(level(s.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatNone}, "carts")))
	s.create("carts", record("Cart", ""))
	s.want("carts@2")(s.CreateSchema(ctx, "carts", sr.Schema{Schema: `"int"`}))
	s.want(nil)(nil, s.ResetCompatibility(ctx, "carts")[0].Err)
	s.want(refusal(40408))(level(s.Compatibility(ctx, "carts")))
	s.want(nil)(nil, s.ResetCompatibility(ctx)[0].Err)
	s.want(initial)(level(s.Compatibility(ctx)))
}

func (s *session) modes() {
	ctx, schema := s.ctx, record("Imported", "")
	s.want("READWRITE")(mode(s.Mode(ctx)))
	s.want("READONLY")(mode(s.SetMode(ctx, sr.ModeReadOnly)))
	s.want(refusal(42205))(s.CreateSchema(ctx, "imported", schema))
	s.want("READWRITE")(mode(s.SetMode(ctx, sr.ModeReadWrite)))
	s.want(refusal(42205))(s.CreateSchemaWithIDAndVersion(ctx, "imported", schema, 500, 7))
	s.want("IMPORT")(mode(s.SetMode(ctx, sr.ModeImport, "imported")))
	s.want("IMPORT")(mode(s.Mode(ctx, "imported")))
	s.want("imported@7")(s.CreateSchemaWithIDAndVersion(ctx, "imported", schema, 500, 7))
	s.want(schema.Schema)(s.SchemaByID(ctx, 500))
	s.want(nil)(nil, s.ResetMode(ctx, "imported")[0].Err)
	s.want("READWRITE")(mode(s.Mode(s.with(sr.DefaultToGlobal), "imported")))
	s.want(501)(s.RegisterSchema(ctx, "next", record("Next", ""), -1, -1))
}

func (s *session) contexts() {
	schema, staging := record("Staged", ""), sr.InContext(s.ctx, ".staging")
	s.want(1)(s.RegisterSchema(staging, "orders", schema, -1, -1))
	s.want("[. .staging]")(s.Contexts(s.ctx))
	s.want("[:.staging:orders]")(s.Subjects(staging))
	s.want(schema.Schema)(s.SchemaByID(staging, 1))
	s.want(schema.Schema)(s.SchemaByID(s.with(sr.Subject(":.staging:orders")), 1))
	s.want("[1]")(s.SubjectVersions(s.ctx, ":.staging:orders"))
}

// roundTrips encodes an event under a registered id, and decodes it with the schema of that id.
func (s *session) roundTrips() {
	type event struct {
		ID string `avro:"id" json:"id"`
	}
	const file = `syntax = "proto3"; message First {} message Event { string id = 1; }`
	for _, schema := range []sr.Schema{record("Event", ""), {Type: sr.TypeJSON, Schema: `{"type": "object"}`}, {Type: sr.TypeProtobuf, Schema: file}} {
		id := s.create("events-"+schema.Type.String(), schema).ID
		served, err := s.SchemaByID(s.ctx, id)
		s.want(schema.Type)(served.Type, err)
		encode, decode, index := json.Marshal, json.Unmarshal, []int(nil)
		switch served.Type {
		case sr.TypeAvro:
			encode = func(v any) ([]byte, error) { return avro.Marshal(avro.MustParse(schema.Schema), v) }
			decode = func(data []byte, v any) error { return avro.Unmarshal(avro.MustParse(served.Schema), data, v) }
		case sr.TypeProtobuf:
			index = []int{1}
			encode = func(v any) ([]byte, error) {
				m := s.message(file, index)
				m.Set(m.Descriptor().Fields().ByName("id"), protoreflect.ValueOfString(v.(event).ID))
				return proto.Marshal(m)
			}
			decode = func(data []byte, v any) error {
				m := s.message(served.Schema, index)
				err := proto.Unmarshal(data, m)
				v.(*event).ID = m.Get(m.Descriptor().Fields().ByName("id")).String()
				return err
			}
		}
		var serde sr.Serde
		serde.Register(id, event{}, sr.EncodeFn(encode), sr.DecodeFn(decode), sr.Index(index...))
		s.want(&event{"e1"})(serde.DecodeNew(serde.MustEncode(event{"e1"})))
	}
}

func (s *session) message(text string, index []int) *dynamicpb.Message {
	file, err := protobuf.Compile(s.ctx, &evctl.Schema{Format: evctl.Protobuf, Text: []byte(text)})
	if err != nil {
		s.t.Fatal(err)
	}
	descriptor, _ := file.At(index)
	return dynamicpb.NewMessage(descriptor)
}
