package compat

import (
	"regexp"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

func TestRenamesInDisguise(t *testing.T) {
	object := func(fields ...string) string {
		return `{"type":"object","properties":{` + strings.Join(fields, ",") + `}}`
	}
	record := func(name string, fields ...string) string {
		return `{"type":"record","name":"` + name + `","fields":[` + strings.Join(fields, ",") + `]}`
	}
	field := func(name, of string) string {
		return `{"name":"` + name + `","type":["null",` + of + `],"default":null}`
	}
	proto := func(parcel, address string) string {
		return `syntax = "proto3"; message P {` + parcel + `} message A {` + address + `}`
	}
	const town, id = `"town":{"type":"string"}`, `"id":{"type":"boolean"}`
	avroTown := field("town", `"string"`)
	decimal := func(digits string) string {
		return `{"type":"bytes","logicalType":"decimal","precision":` + digits + `}`
	}

	// Each case also runs from new to old.
	tests := []struct {
		name               string
		format             evctl.Format
		old, new, from, to string
	}{
		{"new object", evctl.JSON, object(town), object(`"a":` + object(town)), "town", "a.town"},
		{"kept object", evctl.JSON, object(town, `"a":`+object(id)), object(`"a":` + object(id, town)), "town", "a.town"},
		{"between objects", evctl.JSON, object(`"a":`+object(id, town), `"b":`+object(id)), object(`"a":`+object(id), `"b":`+object(id, town)), "a.town", "b.town"},
		{"whole object", evctl.JSON, object(`"a":` + object(town)), object(`"b":` + object(`"a":`+object(town))), "a", "b"},
		{"list", evctl.JSON, object(town), object(`"a":{"type":"array","items":` + object(town) + `}`), "town", "a.town"},
		{"prefix", evctl.JSON, object(`"homeTown":{"type":"string"}`), object(`"home":` + object(town)), "homeTown", "home.town"},
		{"recursive reference", evctl.JSON, object(town),
			`{"type":"object","properties":{"a":{"anyOf":[{"$ref":"#/$defs/a"},{"type":"null"}]}},"$defs":{"a":` + object(town, `"a":{"$ref":"#/$defs/a"}`) + `}}`, "town", "a.town"},
		{"bound", evctl.JSON, object(`"n":{"type":"integer","maximum":5}`), object(`"m":{"type":"integer","maximum":9}`), "n", "m"},
		{"wider number", evctl.JSON, object(`"n":{"type":"integer"}`), object(`"m":{"type":"number"}`), "n", "m"},
		{"bound in a union", evctl.JSON, object(`"n":{"anyOf":[{"type":"string"},{"type":"number"}]}`), object(`"m":{"anyOf":[{"type":"string"},{"type":"number","minimum":0}]}`), "n", "m"},
		{"bound without a type", evctl.JSON, object(`"n":{"maximum":5}`), object(`"m":{"maximum":9}`), "n", "m"},
		{"copy", evctl.JSON, object(town), object(town, `"a":`+object(town)), "", ""},
		{"unrelated", evctl.JSON, object(town), object(`"a":` + object(id)), "", ""},
		{"new record", evctl.Avro, record("P", avroTown), record("P", field("a", record("A", avroTown))), "P.town", "P.a.town"},
		{"kept record", evctl.Avro, record("P", avroTown, field("a", record("A"))), record("P", field("a", record("A", avroTown))), "P.town", "A.town"},
		{"precision", evctl.Avro, record("P", field("n", decimal("5"))), record("P", field("m", decimal("9"))), "P.n", "P.m"},
		{"long", evctl.Avro, record("P", field("n", `"int"`)), record("P", field("m", `"long"`)), "P.n", "P.m"},
		{"other type", evctl.Avro, record("P", avroTown), record("P", field("m", `"long"`)), "", ""},
		{"new message", evctl.Protobuf, proto("string town = 1;", "string town = 1;"), proto("A a = 2;", "string town = 1;"), "P.town", "P.a.town"},
		{"kept message", evctl.Protobuf, proto("string town = 1; A a = 2;", ""), proto("A a = 2;", "string town = 1;"), "P.town", "A.town"},
		{"int64", evctl.Protobuf, proto("int32 n = 1;", ""), proto("optional int64 m = 2;", ""), "P.n", "P.m"},
		{"other kind", evctl.Protobuf, proto("int32 n = 1;", ""), proto("string m = 2;", ""), "", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			wantPlaces(t, test.format, test.old, test.new, test.from, test.to)
			wantPlaces(t, test.format, test.new, test.old, test.to, test.from)
		})
	}
}

// wantPlaces expects one warning that quotes both places, or none if they are empty.
func wantPlaces(t *testing.T, format evctl.Format, old, new, from, to string) {
	t.Helper()
	change := history(old, new)
	change.Old[0].Format, change.New.Format = format, format
	j, err := New().Decide(t.Context(), change)
	if err != nil || j.Verdict == evctl.Invalid {
		t.Fatalf("got %v, %v", j, err)
	}
	got := ""
	for _, f := range j.Findings {
		if f.Rule == rules.IgnoredChange.ID && f.Old != nil {
			got += strings.Join(regexp.MustCompile(`"[^"]*"`).FindAllString(f.Message, -1), " ")
		}
	}
	if want := strings.TrimSpace(from + " " + to); strings.ReplaceAll(got, `"`, "") != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
