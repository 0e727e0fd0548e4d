package schematext

import (
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

var errNoSubject = errors.New("no such subject")

// stored is a registry with one version of each subject. The subject chain-N refers to chain-N+1.
func stored(_ context.Context, ref Reference) (Source, error) {
	if rest, ok := strings.CutPrefix(ref.Subject, "chain-"); ok {
		n, _ := strconv.Atoi(rest)
		return Source{evctl.JSON, "{}", to(fmt.Sprint("chain-", n+1))}, nil
	}
	src, ok := map[string]Source{
		"a.Money":     {evctl.Avro, `{"type":"record","name":"Money","namespace":"a","fields":[{"name":"unit","type":"Unit"}]}`, to("a.Unit")},
		"a.Unit":      {evctl.Avro, `{"type":"enum","name":"a.Unit","symbols":["EUR"]}`, nil},
		"schema.json": {evctl.JSON, `{"$defs":{"id":{"type":"string"}}}`, nil},
		"money.proto": {evctl.Protobuf, `syntax = "proto3"; package a; message Money { int64 minor = 1; }`, nil},
		"loop":        {evctl.JSON, `{}`, to("loop")},
	}[ref.Subject]
	if !ok {
		return src, errNoSubject
	}
	return src, nil
}

func to(subjects ...string) (refs []Reference) {
	for _, subject := range subjects {
		refs = append(refs, Reference{subject, subject, 1})
	}
	return refs
}

func resolve(t testing.TB, src Source) *evctl.Schema {
	t.Helper()
	s, err := Resolve(t.Context(), src, stored)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func printed(t testing.TB, s *evctl.Schema, normalize bool) (string, error) {
	s, err := AsSent(t.Context(), s, normalize)
	if err != nil {
		return "", err
	}
	return Canonical(t.Context(), s, normalize)
}

func canonical(t testing.TB, s *evctl.Schema, normalize bool) string {
	t.Helper()
	text, err := printed(t, s, normalize)
	if err != nil {
		t.Fatalf("%v\n%s", err, s.Text)
	}
	return text
}

type example struct {
	name                  string
	src                   Source
	canonical, normalized string // the second is empty if they are equal
}

// Stores hold digests of these texts, so none may change.
func examples() []example {
	return []example{
		{"Avro primitive", Source{evctl.Avro, ` {"type": "string"} `, nil}, `"string"`, ""},
		{"Avro record", Source{evctl.Avro, `{"z": 1, "a": 2, "name": "b.R", "type": "record", "aliases": ["Y", "b.X"], "fields": [{"type": "a.Money", "name": "m", "doc": "d"}]}`, to("a.Money")},
			`{"type":"record","name":"R","namespace":"b","fields":[{"name":"m","type":"a.Money","doc":"d"}],"z":1,"a":2,"aliases":["Y","X"]}`,
			`{"type":"record","name":"R","namespace":"b","fields":[{"name":"m","type":"a.Money","doc":"d"}],"a":2,"z":1,"aliases":["X","Y"]}`},
		{"JSON", Source{evctl.JSON, "{\"type\": \"object\",\r\n \"properties\": {\"id\": {\"$ref\": \"schema.json#/$defs/id\"}}}", to("schema.json")},
			`{"type":"object","properties":{"id":{"$ref":"schema.json#/$defs/id"}}}`,
			`{"properties":{"id":{"$ref":"schema.json#/$defs/id"}},"type":"object"}`},
		{"Protobuf float", Source{evctl.Protobuf, `syntax="proto2"; message M { optional double d = 1 [default = 1.5]; }`, nil},
			"syntax = \"proto2\";\nmessage M {\n  optional double d = 1 [default = 1.500000];\n}\n", ""},
		{"Protobuf", Source{evctl.Protobuf, `syntax="proto3"; package b; import "money.proto"; import "confluent/meta.proto"; // comment
			message Z { message First {} map<string, .a.Money> m = 3; message Last {} oneof o { string y = 4; int32 x = 1; }
			optional string s = 2 [(confluent.field_meta).tags = "PII"]; } message A {}`, to("money.proto")},
			`syntax = "proto3";
package b;
import "money.proto";
import "confluent/meta.proto";
message Z {
  message First {
  }
  map<string, a.Money> m = 3;
  oneof o {
    string y = 4;
    int32 x = 1;
  }
  optional string s = 2 [(confluent.field_meta) = { tags: [ "PII" ] }];
  message Last {
  }
}
message A {
}
`, `syntax = "proto3";
package b;
import "confluent/meta.proto";
import "money.proto";
message Z {
  oneof o {
    int32 x = 1;
    string y = 4;
  }
  optional string s = 2 [(confluent.field_meta) = { tags: [ "PII" ] }];
  message First {
  }
  map<string, a.Money> m = 3;
  message Last {
  }
}
message A {
}
`},
		{"map as Java prints it", Source{evctl.Protobuf, `syntax = "proto3"; package b; message M { repeated .b.M.TagsEntry tags = 1; // comment
			message TagsEntry { option map_entry = true; string key = 1; .b.M value = 2; } }`, nil},
			"syntax = \"proto3\";\npackage b;\nmessage M {\n  map<string, M> tags = 1;\n}\n", ""},
		{"service", Source{evctl.Protobuf, `syntax = "proto3"; service S { rpc Get(M) returns (M) {} } message M {}`, nil},
			"syntax = \"proto3\";\nmessage M {\n}\nservice S {\n  rpc Get ( M ) returns ( M );\n}\n", ""},
		{"proto2", Source{evctl.Protobuf, `syntax = "proto2"; enum E { B = 2; C = 3; A = 1; }
			message M { reserved 9, 7; optional bytes b = 1 [default = "\000\""]; repeated group G = 2 { required E e = 1; } extensions 100 to max; }`, nil},
			`syntax = "proto2";
message M {
  optional bytes b = 1 [default = "\000\""];
  repeated group G = 2 {
    required E e = 1;
  }
  reserved 9, 7;
  extensions 100 to max;
}
enum E {
  B = 2;
  C = 3;
  A = 1;
}
`, `syntax = "proto2";
message M {
  optional bytes b = 1 [default = "\000\""];
  repeated group G = 2 {
    required E e = 1;
  }
  reserved 7, 9;
  extensions 100 to max;
}
enum E {
  B = 2;
  A = 1;
  C = 3;
}
`},
	}
}

func TestCanonical(t *testing.T) {
	for _, e := range examples() {
		t.Run(e.name, func(t *testing.T) {
			s := resolve(t, e.src)
			for normalize, want := range map[bool]string{false: e.canonical, true: e.normalized} {
				if want == "" {
					want = e.canonical
				}
				got := canonical(t, s, normalize)
				if got != want {
					t.Errorf("normalize=%v:\n%s\nwant:\n%s", normalize, got, want)
				}
				if again := canonical(t, withText(s, got), false); again != got {
					t.Errorf("normalize=%v: the stored text is stored as\n%s", normalize, again)
				}
				if !sameschema.Same(t.Context(), s, withText(s, got)) {
					t.Errorf("normalize=%v: the meaning changed", normalize)
				}
			}
			if s.Format != evctl.Protobuf {
				return
			}
			descriptor, err := Render(t.Context(), s, "serialized")
			if got := canonical(t, withText(s, descriptor), false); err != nil || got != e.canonical {
				t.Errorf("the descriptor is stored as\n%s\n%v", got, err)
			}
		})
	}
}

func TestUnprintableIsKept(t *testing.T) {
	const text = `syntax = "proto2"; message M { optional float f = 1 [default = inf]; }`
	if got := canonical(t, resolve(t, Source{evctl.Protobuf, text, nil}), true); got != text {
		t.Errorf("got %s", got)
	}
}

func TestRefused(t *testing.T) {
	for want, src := range map[string]Source{
		"NUL byte":              {evctl.JSON, "{}\x00", nil},
		"not UTF-8":             {evctl.Avro, "\"\xff\"", nil},
		"4194304 bytes":         {evctl.JSON, strings.Repeat(" ", MaxBytes) + "{}", nil},
		"500":                   {evctl.Avro, strings.Repeat("[", 100_000), nil},
		"nesting is over":       {evctl.Protobuf, strings.Repeat("message M {", 100_000), nil},
		"1000 references":       {evctl.JSON, "{}", make([]Reference, MaxReferences+1)},
		"references are nested": {evctl.JSON, "{}", to("chain-0")},
		"refers to itself":      {evctl.JSON, "{}", to("loop")},
		"needs a name":          {evctl.JSON, "{}", []Reference{{Subject: "loop", Version: 1}}},
		"is AVRO, not JSON":     {evctl.JSON, "{}", to("a.Unit")},
		`"a.Money"`:             {evctl.Avro, `["null", "a.Money"]`, nil},
		"default of field":      {evctl.Avro, `{"type":"record","name":"R","fields":[{"name":"n","type":"int","default":"x"}]}`, nil},
		"Avro protocol":         {evctl.Avro, `{"protocol":"P","types":[]}`, nil},
		"schema.json:1:":        {evctl.JSON, `{"type": "text"}`, nil},
		`"other.json"`:          {evctl.JSON, `{"$ref": "other.json"}`, nil},
		`import "money.proto"`:  {evctl.Protobuf, `syntax = "proto3"; import "money.proto";`, nil},
		"is empty":              {evctl.Protobuf, " \n", nil},
		"neither a .proto file": {evctl.Protobuf, base64.StdEncoding.EncodeToString([]byte("\xff\xff")), nil},
	} {
		s, err := Resolve(t.Context(), src, stored)
		if err == nil {
			_, err = printed(t, s, false)
		}
		if !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an invalid schema with %q", err, want)
		}
	}
}

func TestLookupErrorIsNotInvalid(t *testing.T) {
	if _, err := Resolve(t.Context(), Source{evctl.JSON, "{}", to("absent")}, stored); err != errNoSubject {
		t.Errorf("got %v", err)
	}
}

func TestResolvedAvro(t *testing.T) {
	s := resolve(t, Source{evctl.Avro, `{"type":"record","name":"b.R","fields":[{"name":"x","type":"a.Money"},{"name":"y","type":["a.Money","a.Unit"]}]}`, to("a.Money")})
	const want = `{"type":"record","name":"R","namespace":"b","fields":[{"name":"x","type":{"type":"record","name":"Money","namespace":"a","fields":[` +
		`{"name":"unit","type":{"type":"enum","name":"Unit","symbols":["EUR"]}}]}},{"name":"y","type":["a.Money","a.Unit"]}]}`
	if got, err := Render(t.Context(), s, "resolved"); got != want || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestGUID(t *testing.T) {
	for hashed, got := range map[string]string{
		`"int"`:                       GUID(`"int"`, nil, nil, []byte("null")),
		"Tns\x00\x00\x01\x02":         GUID("T", []Reference{{"n", "s", 258}}, nil, nil),
		"T\x01fABa1b2b":               GUID("T", nil, []byte(`{"sensitive":["b"],"properties":{"b":"2","a":"1"},"tags":{"f":["B","A"]}}`), nil),
		"T\x01rCONDITIONCELkvx>1\x00": GUID("T", nil, nil, []byte(`{"domainRules":[{"name":"r","kind":"CONDITION","type":"CEL","params":{"k":"v"},"expr":"x>1"}]}`)),
	} {
		if want := guid.Format(md5.Sum([]byte(hashed))); got != want {
			t.Errorf("got %s, want the digest of %q", got, hashed)
		}
	}
}

// FuzzCanonical checks that an input is refused as invalid or has a text that is stored as itself.
func FuzzCanonical(f *testing.F) {
	for _, e := range examples() {
		f.Add([]byte(e.src.Text), false)
		if e.src.Format == evctl.Protobuf {
			encoded, _ := Render(f.Context(), resolve(f, e.src), "serialized")
			descriptor, _ := base64.StdEncoding.DecodeString(encoded)
			f.Add(descriptor, true)
		}
	}
	f.Fuzz(func(t *testing.T, data []byte, normalize bool) {
		for _, src := range []Source{
			{evctl.Avro, string(data), to("a.Money")},
			{evctl.JSON, string(data), to("schema.json")},
			{evctl.Protobuf, string(data), to("money.proto")},
			{evctl.Protobuf, base64.StdEncoding.EncodeToString(data), to("money.proto")},
		} {
			var text string
			s, err := Resolve(t.Context(), src, stored)
			if err == nil {
				text, err = printed(t, s, normalize)
			}
			if errors.Is(err, ErrInvalid) {
				continue
			} else if err != nil {
				t.Fatal(err)
			}
			if again := canonical(t, withText(s, text), normalize); again != text {
				t.Errorf("%s\nis stored as\n%s", text, again)
			}
		}
	})
}
