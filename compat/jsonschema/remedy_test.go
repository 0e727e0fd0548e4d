package jsonschema

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// TestOpenEnumHolds does what the remedy of a grown enum says: the schema that
// it prints may follow the published one, and may grow from then on.
func TestOpenEnumHolds(t *testing.T) {
	for _, test := range []struct{ old, new, with, printed string }{
		{`{"enum":["a"]}`, `{"enum":["a","b"]}`, `{"properties":{"s":?}}`,
			`"s": {"type": "string", "x-extensible-enum": ["a"]}`},
		{`{"type":["string","null"],"enum":["a",null]}`, `{"type":["string","null"],"enum":["a","b",null],"description":"d"}`, `{"items":?}`,
			`"items": {"type": ["string", "null"], "description": "d", "x-extensible-enum": ["a"]}`},
		{`{"const":"a"}`, `{"enum":["a","b"],"default":"b"}`, `{"properties":{"s":{"items":[?]}}}`,
			`{"type": "string", "x-extensible-enum": ["a"]}`},
		{`{"type":"string","enum":["a","b"]}`, `{"type":"string"}`, `{"definitions":{"s":?},"additionalProperties":{"$ref":"#/definitions/s"}}`,
			`"s": {"type": "string", "x-extensible-enum": ["a", "b"]}`},
		{`{"oneOf":[{"const":"a","title":"A"},{"const":"b"}]}`, `{"oneOf":[{"const":"a"},{"const":"b"},{"const":"c"}]}`, `{"items":?}`,
			`"items": {"type": "string", "x-extensible-enum": ["a", "b"]}`},
		{`{"enum":["a"]}`, `{"enum":["a","b"]}`, `{"oneOf":[{"type":"null"},?]}`,
			`{"type": "string", "x-extensible-enum": ["a"]}`},
	} {
		in := func(schema string) *evctl.Schema { return schemaOf(strings.Replace(test.with, "?", schema, 1)) }
		j := compare(t, in(test.old), in(test.new), evctl.Semantics{})
		if len(j.Findings) != 1 {
			t.Errorf("%s → %s: want one finding: %v", test.old, test.new, j.Findings)
			continue
		}
		lines := strings.Split(j.Findings[0].Remedy, "\n")
		if len(lines) != 3 || lines[1] != test.printed {
			t.Errorf("%s → %s: the remedy is %q, want %s", test.old, test.new, j.Findings[0].Remedy, test.printed)
			continue
		}
		open := lines[1][strings.IndexByte(lines[1], '{'):]
		grown := strings.Replace(open, `"x-extensible-enum": [`, `"x-extensible-enum": ["more", `, 1)
		for _, step := range [][2]string{{test.old, open}, {open, grown}} {
			if j := compare(t, in(step[0]), in(step[1]), evctl.Semantics{}); j.Verdict != evctl.Compatible {
				t.Errorf("%s → %s is %s: %v", step[0], step[1], j.Verdict, j.Findings)
			}
		}
	}
}

// TestEnumRemediesElsewhere says what else helps where no open enum does.
func TestEnumRemediesElsewhere(t *testing.T) {
	numbers := compare(t, schemaOf(`{"enum":[1]}`), schemaOf(`{"enum":[1,2]}`), evctl.Semantics{})
	strict := compare(t, schemaOf(`{"enum":["a"]}`), schemaOf(`{"enum":["a","b"]}`), evctl.Semantics{Policy: evctl.Strict})
	for want, j := range map[string]evctl.Judgement{"optional property": numbers, "new subject": strict} {
		if len(j.Findings) != 1 || !strings.Contains(j.Findings[0].Remedy, want) {
			t.Errorf("want a remedy with %q: %v", want, j.Findings)
		}
	}
}

// TestFindingsNameWhatChanged has breaks of statements that were not edited, or
// that look as if they were not.
func TestFindingsNameWhatChanged(t *testing.T) {
	const a, b = `"a":{"type":"string"}`, `"a":{"type":"string"},"b":{"type":"string"}`
	long := strings.Repeat("x", 100)
	for _, test := range []struct {
		policy                          evctl.Policy
		with, old, new, message, remedy string
	}{
		{evctl.Strict, `{"properties":{?}}`, a, b, `schema does not declare "b"`, `lenient policy`},
		{evctl.Strict, `{"properties":{?}}`, b, a, `schema does not declare "b"`, `keep "b" declared`},
		{evctl.Lenient, `{"type":"object"?}`, ``, `,"properties":{` + a + `}`, `schema does not declare "a"`, `leave "a" undeclared`},
		{evctl.Lenient, `{"additionalProperties":{"type":"null"},"properties":{?}}`, a, b, `does not declare "b"`, `leave "b" undeclared`},
		{evctl.Lenient, `{"minProperties":1,"properties":{?}}`, a, b, `drops unknown properties`, `same properties`},
		{evctl.Lenient, `{"uniqueItems":true,"items":{"type":"object","properties":{?}}}`, a, b, `drops unknown properties`, `same properties`},
		{evctl.Lenient, `{"if":{"minimum":?},"then":{"multipleOf":2}}`, `5`, `0`, `if {"minimum":0}`, `leave if`},
		{evctl.Lenient, `{"not":{"$ref":"#/definitions/d"},"definitions":{"d":{"const":?}}}`, `1`, `2`, `changed to allow`, `what it refers to`},
		{evctl.Lenient, `{"$schema":"http://json-schema.org/draft-04/schema#","minimum":0,"exclusiveMinimum":?}`, `false`, `true`, `0 (exclusive)`, `beside it`},
		{evctl.Lenient, `{"?":0}`, `minimum`, `exclusiveMinimum`, `from minimum 0`, `exclusiveMinimum`},
		{evctl.Lenient, `{"pattern":"^` + long + `?"}`, `a`, `ab`, `xa" to …x`, `leave pattern`},
		{evctl.Lenient, `{"oneOf":[{"enum":["a"?]},{"type":"string","minLength":5}]}`, ``, `,"b"`, `"b"`, `write only the values`},
	} {
		in := func(text string) *evctl.Schema { return schemaOf(strings.Replace(test.with, "?", text, 1)) }
		j := compare(t, in(test.old), in(test.new), evctl.Semantics{Policy: test.policy})
		if j.Verdict != evctl.Incompatible {
			t.Errorf("%s: %s", test.with, j.Verdict)
		}
		for _, f := range j.Findings {
			if !strings.Contains(f.Message, test.message) || !strings.Contains(f.Remedy, test.remedy) {
				t.Errorf("%s: got %q, %q; want %q, %q", test.with, f.Message, f.Remedy, test.message, test.remedy)
			}
		}
	}
}
