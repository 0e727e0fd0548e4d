package protobuf

import (
	"errors"
	"strings"
	"testing"
)

func TestMissingImports(t *testing.T) {
	const (
		validate = `import "buf/validate/validate.proto"; `
		checked  = `string id = 1 [(buf.validate.field).string = {min_len: 1}, deprecated = true]; `
		own      = `import "google/protobuf/descriptor.proto"; extend google.protobuf.FieldOptions { bool secret = 50000; } `
	)
	for name, test := range map[string]struct {
		text, lib string
		want      string // the missing imports, and "other" for another problem
	}{
		"unused":       {text: `import "a.proto"; import public "b.proto"; import weak "c.proto"; message M {}`},
		"field option": {text: validate + `message M { ` + checked + `}`},
		"options everywhere": {text: `import "o.proto"; option (o.a) = 1; enum E { option (o.b) = 1; Z = 0 [(o.c) = 1]; }
			message M { option (o.d) = 1; oneof x { option (o.e) = 1; E e = 1; } } service S { option (o.f) = 1; rpc R(M) returns (M) { option (o.g) = {get: "/"}; } }`},
		"option in an import":   {text: `import "lib.proto"; message M { L l = 1; }`, lib: validate + `message L { ` + checked + `}`},
		"re-exported option":    {text: `import "lib.proto"; message M { ` + checked + `}`, lib: `import public "buf/validate/validate.proto";`},
		"public after missing":  {text: `import "lib.proto"; message M { google.type.Date d = 1; }`, lib: validate + `import public "google/type/date.proto";`},
		"known option is kept":  {text: validate + own + `message M { ` + checked + `string s = 2 [(secret) = "no bool"]; }`, want: "other"},
		"type, used twice":      {text: `import "common.proto"; message M { Money a = 1; map<string, Money> b = 2; }`, want: "common.proto"},
		"type beside an option": {text: validate + `import "common.proto"; message M { ` + checked + `Money a = 2; }`, want: "common.proto"},
		"type by its package":   {text: `import "x.proto"; import "acme/v1/types.proto"; message M { acme.v1.Money a = 1; }`, want: "acme/v1/types.proto"},
		"type in an import":     {text: `import "lib.proto"; import "a.proto"; message M { A a = 1; }`, lib: `import "a.proto"; message L { A a = 1; }`, want: "a.proto"},
		"re-exported type":      {text: `import "lib.proto"; message M { A a = 1; }`, lib: `import public "a.proto";`, want: "a.proto"},
		"not re-exported":       {text: `import "lib.proto"; message M { A a = 1; }`, lib: `import "a.proto";`, want: "other"},
		"method":                {text: `import "a.proto"; service S { rpc R(A) returns (B); }`, want: "a.proto"},
		"extendee":              {text: `import "a.proto"; extend google.protobuf.FieldOptions { int32 x = 50000; }`, want: "a.proto"},
	} {
		const syntax = `syntax = "proto3"; `
		_, err := Compile(t.Context(), schema(syntax+test.text, map[string]string{"lib.proto": syntax + test.lib}))
		var got []string
		if failure := new(SyntaxError); errors.As(err, &failure) {
			for _, p := range failure.Problems {
				if p.Import == "" || p.Position.Line == 0 {
					p.Import = "other"
				}
				got = append(got, p.Import)
			}
		}
		if strings.Join(got, " ") != test.want || (err == nil) != (test.want == "") {
			t.Errorf("%s: got %v (%v), want %q", name, got, err, test.want)
		}
	}
}
