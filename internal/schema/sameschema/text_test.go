package sameschema

import (
	"path"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestLastEquals(t *testing.T) {
	type refs = map[string]string
	stamped := refs{"https://x.example/@/b": `{"$id": "https://x.example/@/b", "title": "@", "$defs": {"1": {}, "2": false}}`}
	both := refs{"https://x.example/1/b": `{"type": "string"}`, "https://x.example/2/b": `{"type": "integer"}`}
	for _, test := range []struct {
		name    string
		format  evctl.Format
		text    string // @ is 1 in the first version, and 2 in the second
		refs    refs
		isEqual bool
	}{
		{"descriptions", evctl.JSON, `{"title": "@", "definitions": {"a": {"$comment": "@"}}, "items": {"description": "@"}}`, nil, true},
		{"id of draft 4", evctl.JSON, `{"id": "https://x.example/@/a"}`, nil, true},
		{"relative reference", evctl.JSON, `{"$id": "https://x.example/@/a", "items": {"$ref": "b"}}`, stamped, true},
		{"absolute reference", evctl.JSON, `{"items": {"$ref": "https://x.example/@/b#/$defs/1"}}`, stamped, true},
		{"opaque reference", evctl.JSON, `{"title": "@", "$ref": "https://opaque.example/1"}`, nil, true},
		{"other opaque reference", evctl.JSON, `{"$ref": "https://opaque.example/@"}`, nil, false},
		{"other pointer", evctl.JSON, `{"$ref": "https://x.example/@/b#/$defs/@"}`, stamped, false},
		{"id selects the target", evctl.JSON, `{"$id": "https://x.example/@/a", "items": {"$ref": "b"}}`, both, false},
		{"inner id selects the target", evctl.JSON, `{"items": {"$id": "https://x.example/@/a", "items": {"$ref": "b"}}}`, both, false},
		{"id selects a target below an unknown keyword", evctl.JSON, `{"$id": "https://x.example/@/a", "items": {"$ref": "#/x"}, "x": {"$ref": "b"}}`, both, false},
		{"id captures a reference", evctl.JSON, `{"$id": "https://x.example/@/b", "items": {"$ref": "https://x.example/1/b"}}`, both, false},
		{"missing target", evctl.JSON, `{"$id": "https://x.example/@/a", "items": {"$ref": "b"}}`, nil, false},
		{"edited target", evctl.JSON, `{"$ref": "b"}`, refs{"evctl:///b": `{"maximum": @}`}, false},
		{"property named description", evctl.JSON, `{"properties": {"description": {"maxLength": @}}}`, nil, false},
		{"const", evctl.JSON, `{"const": {"description": "@"}}`, nil, false},
		{"const by reference", evctl.JSON, `{"$ref": "#/$defs", "$defs": {"const": {"title": "@"}}}`, nil, false},
		{"enum", evctl.JSON, `{"enum": [{"$id": "@"}]}`, nil, false},
		{"default", evctl.JSON, `{"default": {"description": "@"}}`, nil, false},
		{"no JSON", evctl.JSON, `{"title": "@"`, nil, false},
		{"doc", evctl.Avro, `{"type": "record", "name": "A", "doc": "@", "fields": [{"name": "b", "type": "B", "doc": "@"}]}`, refs{"B": `{"type": "fixed", "name": "B", "size": 1, "doc": "@"}`}, true},
		{"doc in a default", evctl.Avro, `{"type": "record", "name": "A", "fields": [{"name": "b", "type": {"type": "map", "values": "string"}, "default": {"doc": "@"}}]}`, nil, false},
		{"comments", evctl.Protobuf, `import "b.proto"; /* @ */ message A {}`, refs{"b.proto": "// @"}, true},
		{"comment in a default", evctl.Protobuf, `message A { optional string a = 1 [default = "/* @ */"]; }`, nil, false},
		{"edited import", evctl.Protobuf, `import "b.proto";`, refs{"b.proto": "message B@ {}"}, false},
	} {
		var versions []*evctl.Schema
		for _, number := range []string{"1", "2"} {
			stamp := strings.NewReplacer("@", number).Replace
			s := &evctl.Schema{Format: test.format, File: "v" + number, Text: []byte(stamp(test.text)), Refs: map[string]*evctl.Schema{}}
			s.Opaque = []string{"https://opaque.example/1", "https://opaque.example/2"}
			for name, text := range test.refs {
				s.Refs[stamp(name)] = &evctl.Schema{Format: test.format, File: path.Base(name), Text: []byte(stamp(text))}
			}
			versions = append(versions, s)
		}
		if equals := new(Classifier).LastEquals(versions, evctl.Semantics{}); (equals[0] == equals[1]) != test.isEqual {
			t.Errorf("%s: want equal: %t", test.name, test.isEqual)
		}
	}
}

func TestLastEqualsTellsValuesApart(t *testing.T) {
	var versions []*evctl.Schema
	for _, value := range []string{`true`, `false`, `null`, `1`, `"1"`, `""`, `{}`, `[]`, `[[], 1]`, `[[1]]`, `{"a": "b"}`, `{"ab": ""}`} {
		versions = append(versions, &evctl.Schema{Format: evctl.JSON, Text: []byte(`{"const": ` + value + `}`)})
	}
	for i, equal := range new(Classifier).LastEquals(versions, evctl.Semantics{}) {
		if equal != versions[i] {
			t.Errorf("%s equals %s", versions[i].Text, equal.Text)
		}
	}
}
