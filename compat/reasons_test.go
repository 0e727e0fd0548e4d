package compat_test

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

// TestReasonsAtOnePathStayApart has reasons that the new schema's text has one
// place for. Each must keep a fingerprint of its own, or it is lost in another.
func TestReasonsAtOnePathStayApart(t *testing.T) {
	const (
		two    = `"properties":{"a":{"type":"string"},"b":{"type":"string"}}`
		refers = `"$ref":"other.json"`
		thrice = `"properties":{"x":{` + refers + `},"y":{` + refers + `},"z":{` + refers + `}}`
		union  = `"oneOf":[{"type":"object","required":["t"],"properties":{"t":{"const":1},"a":{"type":"string"}}},` +
			`{"type":"object","required":["t"],"properties":{"t":{"const":2},"a":{"type":"string"}}}]`
	)
	for _, test := range []struct {
		old, new, other string // in the other document, strings become integers
		want            int
	}{
		{two, ``, ``, 2},
		{two, `"additionalProperties":{"maxLength":9}`, ``, 3},
		{`"items":[{"type":"string"},{"type":"null"}]`, ``, ``, 2},
		{`"dependencies":{"a":["c"],"b":["c"]}`, ``, ``, 2},
		{`"allOf":[{"pattern":"a"},{"pattern":"b"}]`, ``, ``, 2},
		{`"allOf":[{"if":{"const":1},"then":false},{"if":{"const":2},"then":false}]`, ``, ``, 2},
		{refers, refers, two, 2},
		{refers, refers, union, 2},
		{thrice, thrice, two, 6},
	} {
		version := func(n int, text, other string) *evctl.Schema {
			return &evctl.Schema{
				SchemaRef: evctl.SchemaRef{Subject: "s", Version: n}, Format: evctl.JSON, File: "s.json", Text: []byte("{" + text + "}"),
				Refs: map[string]*evctl.Schema{"other.json": {Format: evctl.JSON, File: "other.json", Text: []byte("{" + other + "}")}},
			}
		}
		old, new := version(1, test.old, test.other), version(2, test.new, strings.ReplaceAll(test.other, "string", "integer"))
		for _, policy := range []evctl.Policy{evctl.Strict, evctl.Lenient} {
			j, err := compat.New().Decide(t.Context(), evctl.Change{
				Old: []*evctl.Schema{old}, New: new, Mode: evctl.Mode{Backward: true, Forward: true}, Semantics: evctl.Semantics{Policy: policy},
			})
			if err != nil || len(j.Findings) != test.want {
				t.Errorf("%s, %s → %s: %d findings, %v; want %d", policy, test.old, test.new, len(j.Findings), err, test.want)
			}
		}
	}
}
