package compat_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

// Handwritten refuses every history. Generated names the rule that still refuses it, if any.
func TestGeneratedProfile(t *testing.T) {
	templates := map[evctl.Format]string{
		evctl.Avro:     `{"type":"record","name":"R","fields":[%s]}`,
		evctl.JSON:     `{"type":"object","properties":{%s}}`,
		evctl.Protobuf: `syntax = "proto3"; message M { %s }`,
	}
	decimal := func(precision, scale int) string {
		return fmt.Sprintf(`{"name":"a","type":{"type":"bytes","logicalType":"decimal","precision":%d,"scale":%d}}`, precision, scale)
	}
	for _, test := range []struct {
		format   evctl.Format
		versions []string
		rule     string
	}{
		{evctl.Avro, []string{`{"name":"name","type":"int","default":0}`, `{"name":"names","type":"int","default":0}`}, ""},
		{evctl.Avro, []string{`{"name":"name","type":"int"}`, `{"name":"names","type":"int"}`}, "required-field-added"},
		{evctl.Avro, []string{decimal(9, 2), decimal(12, 2)}, ""},
		{evctl.Avro, []string{decimal(20, 2), decimal(4, 2)}, "decimal-precision-changed"},
		{evctl.Avro, []string{decimal(9, 2), decimal(12, 4)}, "decimal-scale-changed"},
		{evctl.Avro, []string{`{"name":"a","type":{"type":"long","logicalType":"timestamp-millis"}}`, `{"name":"a","type":{"type":"long","logicalType":"timestamp-micros"}}`}, "time-unit-changed"},
		{evctl.JSON, []string{`"user_name":{"type":"string"}`, `"userName":{"type":"string"}`}, ""},
		{evctl.JSON, []string{`"a":{"type":"string"}`, `"a":{"type":"integer"}`}, "field-type-changed"},
		{evctl.JSON, []string{`"a":{"pattern":"^(a+)\\1$"}`, `"a":{"pattern":"^(aa*)\\1$"}`}, "undecided"},
		{evctl.Protobuf, []string{`int32 a = 1; int32 b = 2;`, `int32 a = 1;`, `int32 a = 1; int32 c = 3;`}, ""},
		{evctl.Protobuf, []string{`int32 a = 1;`, `int32 b = 1;`}, ""},
		{evctl.Protobuf, []string{`reserved 1;`, `int32 a = 1;`}, ""},
		{evctl.Protobuf, []string{`enum E { A = 0; B = 1; } E e = 1;`, `enum E { A = 0; } E e = 1;`}, ""},
		{evctl.Protobuf, []string{`int32 a = 1;`, `int32 b = 1; int32 a = 2;`}, "field-renumbered"},
		{evctl.Protobuf, []string{`int32 a = 1;`, ``, `string b = 1;`}, "field-type-changed"},
		{evctl.Protobuf, []string{`double a = 1;`, `string a = 1;`, `bytes a = 1;`}, "field-type-changed"},
	} {
		var history []*evctl.Schema
		for i, text := range test.versions {
			history = append(history, &evctl.Schema{
				SchemaRef: evctl.SchemaRef{Subject: "s", Version: i + 1}, Format: test.format, File: "s", Text: fmt.Appendf(nil, templates[test.format], text),
			})
		}
		decide := func(profile evctl.Profile) (verdict evctl.Verdict, errors []string) {
			last := len(history) - 1
			j, err := compat.New().Decide(t.Context(), evctl.Change{Old: history[:last], New: history[last], Mode: evctl.FullAll, Semantics: evctl.Semantics{Profile: profile}})
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range j.Findings {
				if f.Severity == evctl.Error {
					errors = append(errors, f.Rule)
				}
			}
			return j.Verdict, errors
		}
		if _, errors := decide(evctl.Handwritten); errors == nil {
			t.Errorf("%q passes as handwritten", test.versions)
		}
		verdict, errors := decide(evctl.Generated)
		if passes := test.rule == ""; passes && verdict != evctl.Compatible || passes != (errors == nil) || !passes && !slices.Contains(errors, "compat/"+test.rule) {
			t.Errorf("%q: %s, %v; want %q", test.versions, verdict, errors, test.rule)
		}
	}
}
