package report

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

// Each change renames one required field and changes the type of another.
func TestARenameIsOneProblem(t *testing.T) {
	const object = `{"type":"object","required":["NAME"],"properties":{"NAME":{"type":"string"},"n":{"type":"TYPE"}}`
	for name, test := range map[string]struct {
		format         evctl.Format
		policy         evctl.Policy
		text, old, new string
	}{
		"lenient": {evctl.JSON, evctl.Lenient, object + "}", "integer", "boolean"},
		"strict":  {evctl.JSON, evctl.Strict, object + "}", "integer", "boolean"},
		"closed":  {evctl.JSON, evctl.Strict, `{"items":` + object + `,"additionalProperties":false}}`, "integer", "boolean"},
		"avro":    {evctl.Avro, "", `{"type":"record","name":"R","fields":[{"name":"NAME","type":"string"},{"name":"n","type":"TYPE"}]}`, "int", "boolean"},
		"proto":   {evctl.Protobuf, "", `syntax = "proto2"; message M { required string NAME = NUMBER; optional TYPE n = 9; }`, "int32", "string"},
	} {
		t.Run(name, func(t *testing.T) {
			version := func(file, name, number, typ string) *evctl.Schema {
				text := strings.NewReplacer("NAME", name, "NUMBER", number, "TYPE", typ).Replace(test.text)
				return &evctl.Schema{Format: test.format, File: file, Text: []byte(text)}
			}
			j, err := compat.New().Decide(t.Context(), evctl.Change{
				Old: []*evctl.Schema{version("old", "customer", "1", test.old)}, New: version("new", "buyer", "2", test.new),
				Mode: evctl.FullAll, Semantics: evctl.Semantics{Policy: test.policy},
			})
			if err != nil {
				t.Fatal(err)
			}
			r := &Report{Findings: j.Findings}
			r.Summarize()
			for _, write := range []Writer{Text, Markdown} {
				var b strings.Builder
				if err := write(&b, r, Style{}); err != nil {
					t.Fatal(err)
				}
				got := b.String()
				if !strings.Contains(got, "2 errors") || strings.Count(got, ": old and new readers cannot read each other's events") != 2 {
					t.Errorf("want two problems that break both directions:\n%s", got)
				}
				for _, f := range j.Findings {
					if f.Severity == evctl.Error && !strings.Contains(got, f.Rule) {
						t.Errorf("%s is not shown:\n%s", f.Rule, got)
					}
				}
			}
			if r.Summary.Error < 4 {
				t.Errorf("the report's own summary counts %d errors, want every finding", r.Summary.Error)
			}
		})
	}
}

func TestTheHintNamesTheRuleThatIsShown(t *testing.T) {
	r := &Report{Findings: []evctl.Finding{
		{Rule: "compat/required-added", Severity: evctl.Error, Path: "/required", Key: "b"},
		{Rule: renameRule, Severity: evctl.Error, Path: "/properties/b"},
	}}
	r.Summarize()
	if got := write(t, Text, r, Style{Details: true}); !strings.HasSuffix(got, "evctl explain "+renameRule+"\n") {
		t.Errorf("got\n%s", got)
	}
}

func TestAChangedTimeUnitIsReadable(t *testing.T) {
	p := problem{Finding: evctl.Finding{
		Rule: "compat/time-unit-changed", Severity: evctl.Error, Message: "m", Direction: evctl.Both, Witness: &evctl.Witness{Read: "1"},
	}}
	if got := p.title(); got != "m" {
		t.Errorf("got %q", got)
	}
}

func TestASideDoesNotRepeatTheMessageOfItsSubject(t *testing.T) {
	sides := []evctl.Side{{Direction: evctl.Backward, Message: "m"}, {Direction: evctl.Forward, Message: "n"}}
	got := told(evctl.Finding{Subject: "Order", Message: "Order: m", Direction: evctl.Both, Sides: sides})
	if strings.Contains(got, "also: m") || !strings.Contains(got, "also: n") {
		t.Errorf("got\n%s", got)
	}
}
