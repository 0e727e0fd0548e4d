package program

import "testing"

// What is known below a name depends on just which patterns it matches, whatever
// the shortest name is that matches one of them.
func TestUnknownNamesBelowPatterns(t *testing.T) {
	const closed = `{"properties":{}}`
	for schema, name := range map[string]string{
		`{"patternProperties":{"^a$":false,"^[a-z]$":` + closed + `}}`:                                      "c",
		`{"patternProperties":{"^é":` + closed + `}}`:                                                       "é",
		`{"patternProperties":{"^[^a]":true},"additionalProperties":` + closed + `}`:                        "a",
		`{"anyOf":[{"patternProperties":{"a":` + closed + `}},{"patternProperties":{"b":` + closed + `}}]}`: "ab",
	} {
		p := programOf(t, schema, Writer)
		if err := p.Validate([]byte(`{"` + name + `":{}}`)); err != nil {
			t.Errorf("%s: %v", schema, err)
		}
		if p.Validate([]byte(`{"`+name+`":{"x":1}}`)) == nil {
			t.Errorf("%s: /%s/x is written, and not known", schema, name)
		}
	}
}
