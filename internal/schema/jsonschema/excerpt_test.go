package jsonschema

import (
	"errors"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// verifierAgrees checks that a Verifier's excerpt of a schema, under either
// policy, gives the same result for a value as the whole schema.
func verifierAgrees(t *testing.T, s *evctl.Schema, sem evctl.Semantics, value *jsondoc.Node) {
	t.Helper()
	compiled, err := Compile(s, sem)
	if err != nil {
		return
	}
	want, err := compiled.Allows(value)
	if err != nil {
		return
	}
	for _, sem.Policy = range []evctl.Policy{evctl.Strict, evctl.Lenient} {
		e := newEvent(value)
		side, err := (&Verifier{Semantics: sem}).side(s, e)
		if err != nil {
			t.Fatalf("%s: %v", s.Text, err)
		}
		if got, err := side.possible.allows(e); got != want || err != nil {
			t.Errorf("%s of %s, %+v: got %v, %v, want %v", s.Text, value.Canonical(), sem, got, err, want)
		}
	}
}

// Every keyword in every draft, on the values of all.
func TestExcerptsAgreeWithWholeSchemas(t *testing.T) {
	values := []string{`null`, `1`, `2.5`, `"a"`, `[]`, `[1,"a"]`, `{}`, `{"a":1}`}
	for _, test := range violations {
		values = append(values, test.value)
	}
	doc, err := jsondoc.Parse("values", []byte("["+strings.Join(values, ",")+"]"))
	if err != nil {
		t.Fatal(err)
	}
	for _, draft := range []string{"4", "6", "7", "2019-09", "2020-12"} {
		for _, test := range violations {
			for _, value := range doc.Root.Items {
				verifierAgrees(t, schemaOf("{"+test.schema+"}"), evctl.Semantics{Draft: draft, AssertFormats: true}, value)
			}
		}
	}
}

// The engine accepts schemas with these metaschema violations, so their witnesses
// must be verified, with the schema cut (strict) and whole (lenient, with not).
func TestVerifyToleratesHarmlessViolations(t *testing.T) {
	for _, keywords := range []string{
		`"required":true`, `"required":[]`, `"required":["b","b"]`, `"enum":[1,1.0,"x","x"]`, `"dependencies":{"b":[],"c":["d","d"]}`,
		`"dependentRequired":{"c":["d","d"]}`, `"type":["integer","integer"]`, `"allOf":[]`, `"items":[]`, `"title":1`, `"readOnly":"yes"`,
		`"pattern":"(a(?1)?)"`, `"$ref":"#/definitions/a\\b"`, `"exclusiveMinimum":false`,
		`"pattern":"(a(?1)?)","patternProperties":{"^x":{}}`, `"enum":[1,{"b":1},{"b":1.0}]`, `"$id":"#/properties/a"`, `"$anchor":"1 x"`,
		`"$schema":3`, `"additionalItems":3`, `"not":false`, `"exclusiveMinimum":0`, `"minimum":0,"exclusiveMinimum":true`,
		`"dependencies":{"b":"c"}`, `"definitions":[]`, `"minContains":-1`, `"$recursiveAnchor":true`,
	} {
		for _, draft := range []string{"4", "7", "2020-12"} {
			for _, policy := range []evctl.Policy{evctl.Strict, evctl.Lenient} {
				writer := schemaOf(`{"properties":{"a":{` + keywords + `}},"not":{"required":["z"]},"definitions":{"a\\b":{},"unused":{"type":"any"}}}`)
				reader := schemaOf(`{"properties":{"a":{"type":"null"}}}`)
				if _, err := Verify(writer, reader, evctl.Semantics{Draft: draft, Policy: policy}, []byte(`{"a":1}`)); err != nil {
					t.Errorf("%s, draft %s, %s: %v", keywords, draft, policy, err)
				}
			}
		}
	}
}

// A format in a referenced metaschema is an annotation, like any other format.
func TestVerifyDoesNotAssertFormatsOfMetaschemas(t *testing.T) {
	for _, draft := range []Dialect{Draft4, Draft6, Draft7} {
		for _, pattern := range []string{"a", "."} { // v6 compiles the second
			writer := schemaOf(`{"$ref":"` + draft.uri() + `","allOf":[{"pattern":"` + pattern + `"}]}`)
			sem := evctl.Semantics{Draft: "2019-09", Policy: evctl.Strict}
			if _, err := Verify(writer, schemaOf(`{"type":"null"}`), sem, []byte(`{"not":{"$schema":"","pattern":"["}}`)); err != nil {
				t.Errorf("draft %s, pattern %s: %v", draft, pattern, err)
			}
			if _, err := Verify(writer, schemaOf(`{"type":"null"}`), sem, []byte(`{"not":{"pattern":1}}`)); err == nil || errors.Is(err, ErrUnsupported) {
				t.Errorf("draft %s, pattern %s: got %v, want the writer to reject an invalid schema", draft, pattern, err)
			}
		}
	}
}

// A repaired keyword still rejects what the original rejects.
func TestRepairKeepsConstraints(t *testing.T) {
	for keywords, value := range map[string]string{
		`"exclusiveMaximum":1`: `1`, `"minimum":1,"exclusiveMinimum":true`: `1`, `"dependencies":{"a":"b"}`: `{"a":1}`, `"not":true`: `1`,
		`"properties":{"a":false}`: `{"a":1}`, `"required":["a","a"]`: `{}`, `"enum":[[1],[1.0]]`: `[2]`,
		`"$ref":"#/definitions/a","definitions":{"a":{"type":"null"},"b":{"type":"any"}}`: `1`,
	} {
		for _, draft := range []string{"4", "7", "2020-12"} {
			if _, err := Verify(schemaOf(`{}`), schemaOf("{"+keywords+"}"), evctl.Semantics{Draft: draft, Policy: evctl.Strict}, []byte(value)); err != nil {
				t.Errorf("%s, draft %s: %v", keywords, draft, err)
			}
		}
	}
}
