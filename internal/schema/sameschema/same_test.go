package sameschema

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// schema takes a text, then the name and the text of each reference.
func schema(format evctl.Format, texts []string) *evctl.Schema {
	s := &evctl.Schema{Format: format, File: "main" + format.Ext(), Text: []byte(texts[0]), Refs: map[string]*evctl.Schema{}}
	for i := 1; i < len(texts); i += 2 {
		s.Refs[texts[i]] = &evctl.Schema{Format: format, File: texts[i], Text: []byte(texts[i+1])}
	}
	return s
}

func TestSame(t *testing.T) {
	type texts = []string
	record := func(fieldType string) string {
		return `{"type":"record","name":"A","namespace":"n","fields":[{"name":"f","type":` + fieldType + `}]}`
	}
	enum := func(symbols string) string { return `{"type":"enum","name":"n.E","symbols":[` + symbols + `]}` }
	pair := func(f, g string) string { return record(f + `},{"name":"g","type":` + g) }
	named := func(name, namespace string) string {
		return `{"type":"record","name":"` + name + `","namespace":"` + namespace + `","fields":[]}`
	}
	decimal := func(numbers string) string { return record(`{"type":"bytes","logicalType":"decimal",` + numbers + `}`) }
	builtIn := func(fields ...string) texts {
		file := texts{`syntax = "proto3"; import "google/type/money.proto"; message A { google.type.Money m = 1; }`}
		for _, f := range fields {
			file = append(file, "google/type/money.proto", `syntax = "proto3"; package google.type; message Money {`+f+`}`)
		}
		return file
	}
	const (
		fixed  = `{"type":"fixed","name":"n.M","size":4}`
		header = `syntax = "proto3"; package shop; `
		money  = header + `message Money { int64 minor = 1; }`
		labels = `repeated .shop.Order.LabelsEntry labels = 1; `
		entry  = `message LabelsEntry { option map_entry = true; string key = 1; string value = 2; } `
	)
	order := func(body string) string { return header + `message Order { ` + body + ` } ` }
	posted := func(path, name string) string {
		return header + `import "` + path + `"; message Posted { ` + name + ` total = 1; }`
	}
	ruled := func(rule string) string {
		return header + `import "buf/validate/validate.proto"; message A { string s = 1 [(buf.validate.field).string` + rule + `]; }`
	}
	optioned := func(option string) texts {
		return texts{header + `import "o.proto"; message A { option ` + option + `; }`}
	}
	supplied := func(option string) texts {
		return append(optioned(option), "o.proto", `syntax = "proto2"; package shop.o; import "google/protobuf/descriptor.proto";
			message O { optional double d = 1; optional int64 n = 2; optional string s = 3; optional bool b = 4; optional O o = 5; }
			extend google.protobuf.MessageOptions { optional O x = 50000; }`)
	}
	for name, test := range map[string]struct {
		format evctl.Format
		a, b   texts
		same   bool
	}{
		"a validation rule": {evctl.Protobuf, texts{ruled(".min_len = 2")}, texts{ruled(".min_len = 5")}, false},
		"a rule respelled":  {evctl.Protobuf, texts{ruled(".min_len = 2")}, texts{ruled(" = {min_len: 2}")}, true},
		"java string":       {evctl.Avro, texts{record(`"string"`)}, texts{record(`{"type":"string","avro.java.string":"String"}`)}, true},
		"named primitive":   {evctl.Avro, texts{record(`"int"`)}, texts{record(`{"type":"int","name":"n"}`)}, true},
		"java map":          {evctl.Avro, texts{record(`{"type":"map","values":"int"}`)}, texts{record(`{"avro.java.string":"String","type":"map","values":"int"}`)}, true},
		"logical type":      {evctl.Avro, texts{record(`"string"`)}, texts{record(`{"type":"string","logicalType":"uuid"}`)}, false},
		"default":           {evctl.Avro, texts{record(`"int","default":1`)}, texts{record(`"int","default":2`)}, false},
		"reprinted default": {evctl.Avro, texts{record(`"double","default":1`)}, texts{record(`"double","default":1.0`)}, true},
		"respelled numbers": {evctl.Avro, texts{record(`{"type":"array","items":"double"},"default":[0.00,1e2,-0.50]`)}, texts{record(`{"type":"array","items":"double"},"default":[0.0,100.0,-5E-1]`)}, true},
		"large numbers":     {evctl.Avro, texts{record(`"long","default":9007199254740993`)}, texts{record(`"long","default":9007199254740992`)}, false},
		"inlined reference": {evctl.Avro, texts{record(`"M"`), "money", fixed}, texts{record(`{"type":"fixed","name":"M","size":4}`)}, true},
		"changed reference": {evctl.Avro, texts{record(`"M"`), "n.M", fixed}, texts{record(`"M"`), "n.M", `{"type":"fixed","name":"n.M","size":8}`}, false},
		"recursive":         {evctl.Avro, texts{record(`["null","A"]`)}, texts{record(`["null","n.A"]`)}, true},
		"protocol":          {evctl.Avro, texts{`{"protocol":"P","types":[` + fixed + `,` + record(`"M"`) + `]}`}, texts{record(fixed)}, true},

		"declared twice alike":        {evctl.Avro, texts{pair(enum(`"A"`), `"E"`)}, texts{pair(enum(`"A"`), enum(`"A"`))}, true},
		"declared twice":              {evctl.Avro, texts{pair(enum(`"A"`), `"E"`)}, texts{pair(enum(`"A"`), enum(`"B"`))}, false},
		"another second declaration":  {evctl.Avro, texts{pair(enum(`"A"`), enum(`"B"`))}, texts{pair(enum(`"A"`), enum(`"C"`))}, false},
		"declared by two references":  {evctl.Avro, texts{record(`"E"`), "a", enum(`"A"`), "n.E", enum(`"B"`)}, texts{record(`"E"`), "a", enum(`"A"`), "n.E", enum(`"C"`)}, false},
		"a scale that is ignored":     {evctl.Avro, texts{decimal(`"precision":9,"scale":2`)}, texts{decimal(`"precision":9,"scale":2.0`)}, false},
		"a precision that is ignored": {evctl.Avro, texts{decimal(`"precision":10`)}, texts{decimal(`"precision":1e1`)}, false},
		"a scale in a default":        {evctl.Avro, texts{record(`{"type":"map","values":"double"},"default":{"scale":2}`)}, texts{record(`{"type":"map","values":"double"},"default":{"scale":2.0}`)}, true},
		"a record named error":        {evctl.Avro, texts{named("error", "a")}, texts{named("error", "b")}, false},
		"a record named map":          {evctl.Avro, texts{named("map", "a")}, texts{named("map", "b")}, false},
		"a use of such a record":      {evctl.Avro, texts{pair(named("error", "n"), `"error"`)}, texts{pair(named("n.error", ""), `"n.error"`)}, true},
		"a map beside such a record":  {evctl.Avro, texts{pair(named("map", "n"), `{"type":"map","values":"map"}`)}, texts{pair(named("n.map", ""), `{"type":"map","values":"n.map"}`)}, true},
		"a name with a leading dot":   {evctl.Avro, texts{strings.Replace(record(named("B", "n")), `"A"`, `".A"`, 1)}, texts{strings.Replace(record(`{"type":"record","name":"B","fields":[]}`), `"A"`, `".A"`, 1)}, false},

		"a built-in file replaced": {evctl.Protobuf, builtIn(), builtIn(`double amount = 1;`), false},
		"a built-in file supplied": {evctl.Protobuf, builtIn(), builtIn(`string currency_code = 1; int64 units = 2; int32 nanos = 3;`), true},
		"a standard file supplied": {evctl.Protobuf, texts{posted("google/protobuf/timestamp.proto", "google.protobuf.Timestamp")}, texts{posted("google/protobuf/timestamp.proto", "google.protobuf.Timestamp"),
			"google/protobuf/timestamp.proto", `syntax = "proto3"; package google.protobuf; message Timestamp { int64 seconds = 1; int32 nanos = 2; }`}, true},
		"qualified name": {evctl.Protobuf, texts{posted("a/money.proto", "Money"), "a/money.proto", money}, texts{"// c\n" + posted("money", ".shop.Money"), "money", money}, true},
		"changed import": {evctl.Protobuf, texts{posted("m", "Money"), "m", money}, texts{posted("m", "Money"), "m", header + `message Money { string minor = 1; }`}, false},
		"unused type":    {evctl.Protobuf, texts{posted("m", "Money"), "m", money}, texts{posted("m", "Money"), "m", money + ` message Other {}`}, true},
		"normalized": {evctl.Protobuf,
			texts{header + `message A { reserved 9, 7; oneof z { int32 c = 3; } message N {} map<string, N> m = 2; oneof y { int32 a = 1; } }`},
			texts{header + `message A { reserved 7; reserved 9; map<string, .shop.A.N> m = 2; oneof y { int32 a = 1; } oneof z { int32 c = 3; } message N {} }`}, true},
		"a declared entry moves an index": {evctl.Protobuf, texts{order(`map<string, string> labels = 1; message Paid {}`)}, texts{order(labels + entry + `message Paid {}`)}, false},
		"a declared entry comes last":     {evctl.Protobuf, texts{order(`message Paid {} map<string, string> labels = 1;`)}, texts{order(labels + `message Paid {}` + entry)}, true},
		"an entry in lower case":          {evctl.Protobuf, texts{order(`map<string, string> labels = 1;`)}, texts{order(strings.ReplaceAll(labels+entry, "Labels", "labels"))}, true},
		"an unknown option":               {evctl.Protobuf, texts{order(`int32 n = 1 [(a.b) = 1];`)}, texts{order(`int32 n = 1 [(a.b) = 2];`)}, false},
		"an unknown plain option":         {evctl.Protobuf, texts{order(`option team = "a";`)}, texts{order(`option team = "b";`)}, false},
		"an unknown option respelled":     {evctl.Protobuf, texts{order(`option (a).x = 1; option (a).y = "z";`)}, texts{order(`option (a) = {y: 'z', x: 1};`)}, true},
		"an unknown list":                 {evctl.Protobuf, texts{order(`option (a) = {p: [{k: 1, v: 1}, {k: 2, v: 2}]};`)}, texts{order(`option (a) = {p: [{k: 1, v: 2}, {k: 2, v: 1}]};`)}, false},
		"an option's import supplied":     {evctl.Protobuf, optioned(`(o.x).n = 1`), supplied(`(.shop.o.x) = {n: 1}`), true},
		"a supplied option changed":       {evctl.Protobuf, optioned(`(o.x).n = 1`), supplied(`(o.x).n = 2`), false},
		"an option's values respelled":    {evctl.Protobuf, supplied(`(o.x) = {d: 1e3, n: 0x10, s: 'é"\'', b: True}`), supplied(`(o.x) = {d: 1000.0, n: 16, s: "\303\251\"'", b: true}`), true},
		"an option's large numbers":       {evctl.Protobuf, supplied(`(o.x).n = 9007199254740993`), supplied(`(o.x).n = 9007199254740992`), false},
		"an option's empty message":       {evctl.Protobuf, supplied(`(o.x) = {n: 1}`), supplied(`(o.x) = {n: 1, o {}}`), false},
		"Confluent's option": {evctl.Protobuf, texts{order(`int32 n = 1 [(confluent.field_meta).tags = "PII"];`)},
			texts{order(`int32 n = 1 [(.confluent.field_meta) = {tags: ["PII"]}];`) + `import "confluent/meta.proto";`}, true},
		"Confluent's option in its package": {evctl.Protobuf, texts{`package io.confluent.a; message A { option (confluent.message_meta).doc = "d"; }`},
			texts{`package io.confluent.a; message A { option (.confluent.message_meta).doc = "d"; }`}, true},
		"sorted aliases":  {evctl.Protobuf, texts{order(`enum E { option allow_alias = true; Z = 0; A = 0; }`)}, texts{order(`enum E { option allow_alias = true; A = 0; Z = 0; }`)}, true},
		"another default": {evctl.Protobuf, texts{`enum E { Z = 2; A = 1; }`}, texts{`enum E { A = 1; Z = 2; }`}, false},
		"a team's own metadata.proto": {evctl.Protobuf, texts{posted("metadata/metadata.proto", "Money"), "metadata/metadata.proto", money},
			texts{posted("metadata/metadata.proto", "Money"), "metadata/metadata.proto", header + `message Money {}`}, false},
		"message order":          {evctl.Protobuf, texts{header + `message A {} message B {}`}, texts{header + `message B {} message A {}`}, false},
		"number 0":               {evctl.Protobuf, texts{header + "message A { oneof o { int32 b = 1; } int32 a = 0; } enum E {}"}, texts{header + "// why\nenum E {}\nmessage A {\n int32 a = 0;\n oneof o { int32 b = 1; }\n}"}, true},
		"number 0, retyped":      {evctl.Protobuf, texts{header + "message A { int32 a = 0; }"}, texts{header + "message A { string a = 0; }"}, false},
		"number 0, moved":        {evctl.Protobuf, texts{header + "message A { int32 a = 0; } message B {}"}, texts{header + "message B {} message A { int32 a = 0; }"}, false},
		"number 0, other import": {evctl.Protobuf, texts{header + `import "a.proto"; message A { B a = 0; }`}, texts{header + `import "b.proto"; message A { B a = 0; }`}, false},
		"invalid":                {evctl.Protobuf, texts{"message A {"}, texts{"message B {"}, false},

		"compact":         {evctl.JSON, texts{"{\n \"type\": \"object\",\r\n \"title\": \"a\"}"}, texts{`{"title":"a","type":"object"}`}, true},
		"respelled bound": {evctl.JSON, texts{`{"maximum":1.50e+3}`}, texts{`{"maximum":1500}`}, true},
		"another bound":   {evctl.JSON, texts{`{"maximum":10}`}, texts{`{"maximum":1.0}`}, false},
		"description":     {evctl.JSON, texts{`{"description":"a"}`}, texts{`{"description":"b"}`}, false},
		"renamed references": {evctl.JSON,
			texts{`{"properties":{"a":{"$ref":"a.json#/x"},"b":{"$ref":"events/b@1"}}}`, "evctl:///a.json", `{"x":{}}`, "events/b@1", `{"type":"string"}`},
			texts{`{"properties":{"b":{"$ref":"two"},"a":{"$ref":"one#/x"}}}`, "one", `{ "x": {} }`, "two", `{"type":"string"}`}, true},
		"changed document": {evctl.JSON, texts{`{"$ref":"a"}`, "a", `{"type":"string"}`}, texts{`{"$ref":"a"}`, "a", `{"type":"integer"}`}, false},
	} {
		if got := Same(t.Context(), schema(test.format, test.a), schema(test.format, test.b)); got != test.same {
			t.Errorf("%s: same is %v, want %v", name, got, test.same)
		}
	}
}

func TestCompleted(t *testing.T) {
	const text = `syntax = "proto3"; import "acme/money.proto"; message A { acme.Money m = 1; }`
	local := schema(evctl.Protobuf, []string{text})
	local.Opaque = []string{"acme.Money", "acme/money.proto"}
	for registered, want := range map[string]bool{text: true, strings.Replace(text, "= 1", "= 2", 1): false} {
		remote := schema(evctl.Protobuf, []string{registered, "acme/money.proto", `syntax = "proto3"; package acme; message Money {}`})
		if got := Completed(t.Context(), local, remote); (got != nil) != want {
			t.Errorf("%s: got %v", registered, got)
		}
	}
}
