package jsonschema

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/jsondoc"
)

// assemblesAlike holds what a Verifier makes of a schema, under either policy,
// to what the libraries' own compilers make of the whole text.
func assemblesAlike(t *testing.T, s *evctl.Schema, sem evctl.Semantics, value *jsondoc.Node) {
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
func TestAssembledJudgesAsCompiled(t *testing.T) {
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
				assemblesAlike(t, schemaOf("{"+test.schema+"}"), evctl.Semantics{Draft: draft, AssertFormats: true}, value)
			}
		}
	}
}
