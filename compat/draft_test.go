package compat

import (
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Each schema lacks $schema, and is narrowed by a keyword that draft 7 ignores.
func TestNewerKeywordsSelectTheDraft(t *testing.T) {
	for name, test := range map[string]struct{ text, ref, old, new string }{
		"prefixItems":       {text: `{"prefixItems":[{"type":X}]}`, old: `"integer"`, new: `"string"`},
		"dependentRequired": {text: `{"properties":{"a":{},"b":{}}X}`, new: `,"dependentRequired":{"a":["b"]}`},
		"unevaluated":       {text: `{"type":"object"X}`, new: `,"unevaluatedProperties":false`},
		"maxContains":       {text: `{"contains":{"type":"null"},"maxContains":X}`, old: "2", new: "1"},
		"beside $ref":       {text: `{"$defs":{"s":{"type":"string"}},"items":{"$ref":"#/$defs/s"X}}`, new: `,"maxLength":1`},
		"beside a tuple":    {text: `{"items":[{}]X}`, new: `,"unevaluatedItems":false`},
		"in a reference":    {text: `{"items":{"$ref":"ref.json"}}`, ref: `{"prefixItems":[{"type":X}]}`, old: `"integer"`, new: `"string"`},
	} {
		t.Run(name, func(t *testing.T) {
			version := func(file, x string) *evctl.Schema {
				s := &evctl.Schema{Format: evctl.JSON, File: file, Text: []byte(strings.ReplaceAll(test.text, "X", x))}
				if test.ref != "" {
					s.Refs = map[string]*evctl.Schema{"ref.json": {Format: evctl.JSON, File: "ref.json", Text: []byte(strings.ReplaceAll(test.ref, "X", x))}}
				}
				return s
			}
			old, new := version("old.json", test.old), version("new.json", test.new)
			change := evctl.Change{Old: []*evctl.Schema{old}, New: new, Mode: evctl.Mode{Backward: true}, Semantics: evctl.Semantics{Policy: evctl.Strict}}
			j, err := New().Decide(t.Context(), change)
			if err != nil || j.Verdict != evctl.Incompatible || j.Findings[0].Witness == nil || j.Findings[0].Witness.Unverified {
				t.Fatalf("got %v, %v, want a verified break", j, err)
			}
			witness, err := jsondoc.Parse("", j.Findings[0].Witness.Value)
			if err != nil {
				t.Fatal(err)
			}
			for s, valid := range map[*evctl.Schema]bool{old: true, new: false} {
				v, err := jsonschema.Compile(s, change.Semantics)
				if err != nil {
					t.Fatal(err)
				}
				if err := v.Validate(witness.Root); (err == nil) != valid {
					t.Errorf("%s: got %v, want valid: %t", s.File, err, valid)
				}
			}
			change.Semantics.Draft = "7"
			if j, err = New().Decide(t.Context(), change); err != nil || j.Verdict != evctl.Compatible {
				t.Errorf("draft 7: got %v, %v", j, err)
			}
			if test.ref == "" && !slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool { return f.Rule == "schema/keyword-ignored" }) {
				t.Errorf("draft 7: got %v, want a warning", j.Findings)
			}
		})
	}
}
