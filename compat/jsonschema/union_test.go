package jsonschema

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// TestSharedNames says for which unions the shared name is what breaks.
func TestSharedNames(t *testing.T) {
	const (
		a      = `{"required":["k"],"properties":{"k":{"type":"string"}}}`
		an     = `{"required":["k"],"properties":{"k":{"type":"string"},"n":{"type":"integer"}}}`
		am     = `{"required":["k"],"properties":{"k":{"type":"string"},"m":{"type":"integer"}}}`
		as     = `{"required":["k"],"properties":{"k":{"type":"string"},"n":{"type":"string"}}}`
		b      = `{"required":["k"],"properties":{"k":{"type":"integer"}}}`
		bn     = `{"required":["k"],"properties":{"k":{"type":"integer"},"n":{"type":"integer"}}}`
		c      = `{"required":["k"],"properties":{"k":{"type":"array"}}}`
		closed = `,"additionalProperties":false}`
	)
	shut := func(branch string) string { return branch[:len(branch)-1] + closed }
	tagged := strings.NewReplacer(`"k":{"type":"string"}`, `"k":{"const":"a"}`, `"k":{"type":"integer"}`, `"k":{"const":"b"}`).Replace
	union := func(branches ...string) string {
		text := ""
		for _, branch := range branches {
			text += "," + branch
		}
		return `{"type":"object","oneOf":[` + text[1:] + `]}`
	}
	for name, test := range map[string]struct {
		old, new, want string // the rules and directions that are found
	}{
		"added to an open branch":      {union(a, bn), union(an, bn), "compat/union-name-shared BACKWARD"},
		"removed from an open branch":  {union(an, bn), union(a, bn), "compat/union-name-shared FORWARD"},
		"added to a closed branch":     {union(shut(a), shut(bn)), union(shut(an), shut(bn)), "compat/union-name-shared FORWARD"},
		"removed from a closed branch": {union(shut(an), shut(bn)), union(shut(a), shut(bn)), "compat/union-name-shared BACKWARD"},
		"added beside a tag":           {tagged(union(a, bn)), tagged(union(an, bn)), ""},
		"removed beside a tag":         {tagged(union(shut(an), shut(bn))), tagged(union(shut(a), shut(bn))), ""},
		"a value more for a tag": {
			`{"anyOf":[{"required":["k","n"],"properties":{"n":{},"k":{"enum":["a"]}}},{"required":["k"],"properties":{"k":{"const":"b"}}},{"required":["z"],"properties":{"z":{}}}]}`,
			`{"anyOf":[{"required":["k","n"],"properties":{"n":{},"k":{"enum":["a","c"]}}},{"required":["k"],"properties":{"k":{"const":"b"}}},{"required":["z"],"properties":{"z":{}}}]}`,
			"compat/enum-value-added FORWARD",
		},
		"a name that is new to all":  {union(a, b), union(am, b), ""},
		"added to all branches":      {union(a, b), union(an, bn), ""},
		"another type in one branch": {union(an, bn), union(as, bn), "compat/field-type-changed BACKWARD, compat/field-type-changed FORWARD"},
		"a branch more":              {union(a, bn), union(a, bn, c), "compat/union-widened FORWARD"},
	} {
		j := compare(t, schemaOf(test.old), schemaOf(test.new), evctl.Semantics{})
		got := ""
		for _, f := range j.Findings {
			got += ", " + f.Rule + " " + string(f.Direction)
		}
		if got = got[min(2, len(got)):]; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// TestUnionMessages words what the branches of two unions are about.
func TestUnionMessages(t *testing.T) {
	for _, test := range []struct{ old, new, want string }{
		{`{"anyOf":[{"type":"string"},{"type":"null"}]}`, `{"anyOf":[{"type":"string"}]}`,
			"anyOf of the schema changed from string or null to string"},
		{`{"type":["string","number"]}`, `{"oneOf":[{"const":"a"},{"enum":["b","c",1]}]}`,
			`oneOf ("a" or "b" and 2 other values) was added to the schema`},
		{`{"oneOf":[{"type":"array","items":{"type":"string"}},{"type":"object","properties":{"k":{"const":"x"}}}]}`,
			`{"oneOf":[{"type":"array","items":{"type":"string"}},{"type":"object","required":["id"],"properties":{"id":{}}},{"type":"null"}]}`,
			`oneOf of the schema changed from array of string or object with k "x" to array of string or object with id or null`},
		{`{"anyOf":[{"$ref":"#/definitions/a"}],"definitions":{"a":{"type":"string"}}}`,
			`{"anyOf":[{"$ref":"#/definitions/a"}],"definitions":{"a":{"type":"string","maxLength":3}}}`,
			"maxLength 3 was added to the schema"},
		{`{"oneOf":[{"type":"string","maxLength":1},{"type":"string","minLength":3}]}`, `{"oneOf":[{"type":"string","maxLength":3},{"type":"string","minLength":3}]}`,
			"oneOf of the schema changed to allow fewer values"},
		{`{"anyOf":[{"const":1},{"const":2},{"const":3},{"const":4},{"const":5}]}`, `{"anyOf":[{"const":1},{"const":2},{"const":3},{"const":4}]}`,
			"the anyOf branch for 5 was removed from the schema"},
		{`{"anyOf":[{"type":"string"},{"type":"null"}]}`, `{"type":"string"}`, "the schema no longer allows type null"},
		{`{"allOf":[{"properties":{"x":{"type":"string"}}},{"properties":{"x":{"maxLength":4}}}]}`, `{"properties":{"x":{"maxLength":3}}}`, `maxLength of property "x" changed from 4 to 3`},
		{`{"anyOf":[{"type":"string"},{"type":"string"},{"type":"null"},{"type":"boolean"},{"type":"array"},{"type":"object"},{"type":"number"}]}`,
			`{"anyOf":[{"pattern":"^a"}]}`,
			"anyOf of the schema changed from string or null or boolean or array or 2 more to string like ^a"},
	} {
		j, err := New().Compare(t.Context(), schemaOf(test.old), schemaOf(test.new), []evctl.Direction{evctl.Backward}, evctl.Semantics{})
		if err != nil || len(j.Findings) != 1 || j.Findings[0].Message != test.want {
			t.Errorf("%v: got %v, want %s", err, j.Findings, test.want)
		}
	}
}
