package contentdigest

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Each case has a schema, its digest as files store it, and edits as pairs of old and new text.
func TestDigests(t *testing.T) {
	const object = `{"required": ["total"], "properties": {"total": {"$ref": "#/$defs/money"}, "state": {"enum": ["a", "b"]}},
		"$defs": {"money": {"title": "Money", "properties": {"title": {"maxLength": 3}, "next": {"$ref": "#/$defs/money"}}}}}`
	const record = `{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}, {"name": "total", "doc": "sum", "type": ["null",
		{"type": "record", "name": "Money", "fields": [{"name": "units", "type": "long", "default": 1}, {"name": "next", "type": ["null", "Money"]}]}]}]}`
	const message = `syntax = "proto3"; package shop; message Order { int32 id = 1; Money total = 2; }
		message Money { int64 units = 1; Money next = 2; State state = 3; } enum State { OPEN = 0; LATE = 1; }`
	for name, c := range map[string]struct {
		format        evctl.Format
		text          string
		place         Place
		stored        string
		same, another []string
	}{
		"JSON reference": {evctl.JSON, object, Place{Path: "/properties/total/$ref"}, "74296c222f0872eb437002f1",
			[]string{"money", "amount", "Money", "Sum", `"b"`, `"c"`, ": ", " : "}, []string{"3", "4", `"title": {`, `"name": {`}},
		"JSON keyword": {evctl.JSON, object, Place{Path: "/properties/state/enum/1"}, "ff75e39fa845bed12cff4b33",
			[]string{`"a", "b"`, `"b", "a"`, "3", "4"}, []string{`"b"`, `"c"`, `"enum"`, `"type": "string", "enum"`}},
		"JSON property": {evctl.JSON, object, Place{Path: "/required", Member: "total"}, "d4323974217cd20209c0b734",
			[]string{`["total"]`, `["total", "state"]`, `"b"`, `"c"`}, []string{"3", "4", `["total"]`, `[]`}},
		"whole JSON": {evctl.JSON, object, Place{}, "632d87775cb63db2de31192b", []string{"Money", "Sum"}, []string{"3", "4", `"b"`, `"c"`}},
		"Avro field": {evctl.Avro, record, Place{File: "f", Path: "/fields/1"}, "89a0781b90c0b34e9982f4cf",
			[]string{`"int"`, `"long"`, "sum", "total"}, []string{`"default": 1`, `"default": 2`, `"long"`, `{"type": "long", "logicalType": "time-micros"}`}},
		"removed Avro field": {evctl.Avro, record, Place{File: "f", Member: "note"}, "637a902b746e775e2f3a380e", []string{`"int"`, `"long"`}, []string{`"id"`, `"note"`}},
		"whole Avro":         {evctl.Avro, record, Place{}, "3eae1db893b8219a6b979b7a", []string{"sum", "total"}, []string{`"int"`, `"long"`}},
		"Protobuf field": {evctl.Protobuf, message, Place{Path: "/shop.Order/total"}, "23d2403414bd8b2b848600a6",
			[]string{"int32", "bool", "; ", "; /* note */ ", "OPEN = 0; LATE = 1;", "OPEN = 0;\r\nLATE = 1;"}, []string{"int64", "bool", "LATE = 1", "LATE = 2", "Money total", "repeated Money total"}},
		"whole Protobuf": {evctl.Protobuf, message, Place{}, "a4b15201ea661e804efc8361", []string{"; ", ";\n"}, []string{"int32", "bool", "package shop", "package store"}},
		"invalid":        {evctl.JSON, "{a", Place{}, "83a704f5f56ce2bacf9435ff", nil, []string{"a", "b"}},
	} {
		digest := func(text string) string {
			return Of(t.Context(), &protobuf.Compiler{}, &evctl.Schema{Format: c.format, File: "f", Text: []byte(text)}).At(c.place)
		}
		if got := digest(c.text); got != c.stored {
			t.Errorf("%s: the digest is %s, but files store %s", name, got, c.stored)
		}
		for want, edits := range map[bool][]string{true: c.same, false: c.another} {
			for i := 0; i < len(edits); i += 2 {
				edited := strings.ReplaceAll(c.text, edits[i], edits[i+1])
				if edited == c.text || (digest(edited) == digest(c.text)) != want {
					t.Errorf("%s: %q for %q keeps the digest: want %t", name, edits[i+1], edits[i], want)
				}
			}
		}
	}
}
