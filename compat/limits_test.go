package compat_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/compat/impact"
)

// joined joins the texts for 0 to n-1 with commas.
func joined(n int, text func(i int) string) string {
	parts := make([]string, n)
	for i := range parts {
		parts[i] = text(i)
	}
	return strings.Join(parts, ",")
}

// ring is a cycle of n definitions. Each place of one ring meets each place of
// another if their lengths are coprime.
func ring(n int, kind string) string {
	return `{"$ref":"#/definitions/0","definitions":{` + joined(n, func(i int) string {
		return fmt.Sprintf(`"%d":{"properties":{"next":{"$ref":"#/definitions/%d"},"id":{%s},%s}}`, i, (i+1)%n,
			map[bool]string{true: kind}[i == 0], joined(40, func(j int) string { return fmt.Sprintf(`"f%d":true`, j) }))
	}) + `}}`
}

// A search that stops at a limit, or at a question that it cannot decide, either
// finds the change or says that it stopped.
func TestNoSearchStopsSilently(t *testing.T) {
	wide := func(last string) string {
		return `{"properties":{` + joined(101, func(i int) string {
			return fmt.Sprintf(`"f%d":{"properties":{%s}}`, i, joined(100, func(j int) string { return fmt.Sprintf(`"g%d":{"properties":{"h":{}}}`, j) }))
		}) + `,"z":{"properties":{"kept":{}` + last + `}}}}`
	}
	// Names a and b lead to every subset of the definitions.
	subsets := `{"$ref":"#/definitions/0","required":["x"],"definitions":{"0":{"allOf":[{"properties":{"a":{"$ref":"#/definitions/0"},"b":{"$ref":"#/definitions/0"}}},` +
		`{"properties":{"a":{"$ref":"#/definitions/1"}}}]},"20":{"required":["y"]},` + joined(19, func(i int) string {
		return fmt.Sprintf(`"%d":{"properties":{"a":{"$ref":"#/definitions/%d"},"b":{"$ref":"#/definitions/%[2]d"}}}`, i+1, i+2)
	}) + `}}`
	enums := func(last string, kind func(i int) string) string {
		return `{"type":"record","name":"R","fields":[` + joined(1100, func(i int) string { return fmt.Sprintf(`{"name":"f%d","type":%s}`, i, kind(i)) }) +
			`,{"name":"` + last + `","type":"int","default":0}]}`
	}
	oneEnum := enums("before", func(i int) string {
		if i > 0 {
			return `"E"`
		}
		return `{"type":"enum","name":"E","symbols":[` + joined(10_000, func(i int) string { return fmt.Sprintf(`"S%d"`, i) }) + `]}`
	})
	manyEnums := enums("after", func(i int) string {
		return fmt.Sprintf(`{"type":"enum","name":"n%d.E","symbols":["S0"],"default":"S0"}`, i)
	})
	beside := func(length int, other string) string {
		return fmt.Sprintf(`{"properties":{"a":{"maxLength":%d},"b":{"$ref":"%s.json"}}}`, length, other)
	}
	for _, test := range []struct {
		name, old, new string
		format         evctl.Format
		mode           evctl.Mode
		want           string // rule and key
		not            string // rule
	}{
		{name: "undecided beside a break", old: beside(2, "x"), new: beside(1, "y"), mode: evctl.Mode{Backward: true}, want: "compat/more-reasons "},
		{name: "unchanged reference beside a break", old: beside(2, "x"), new: beside(1, "x"), mode: evctl.Mode{Backward: true},
			want: "compat/length-narrowed", not: "compat/more-reasons"},
		{name: "renames", old: ring(150, `"type":"string"`), new: ring(151, `"type":"string"`), mode: evctl.Mode{Backward: true}, want: "compat/more-reasons renames"},
		{name: "renames in Avro", format: evctl.Avro, old: oneEnum, new: manyEnums, mode: evctl.Mode{Forward: true}, want: "compat/more-reasons renames"},
		{name: "removal in a large schema", old: wide(`,"gone":{}`), new: wide(""), mode: evctl.Mode{Backward: true}, want: "compat/read-field-removed /z/gone"},
		{name: "removals", old: ring(30, ""), new: ring(131, ""), mode: evctl.Mode{Backward: true}, want: "compat/more-reasons removals"},
		{name: "required name in a large schema", old: "{}", new: wide(`,"y":{"required":["typo"]}`), want: "schema/required-undeclared typo"},
		{name: "required names", old: "{}", new: subsets, want: "schema/required-undeclared more"},
	} {
		t.Run(test.name, func(t *testing.T) {
			version := func(n int, text string) *evctl.Schema {
				s := &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "s", Version: n}, Format: evctl.JSON, File: "s", Text: []byte(text)}
				if test.format != "" {
					s.Format = test.format
				}
				return s
			}
			change := evctl.Change{Old: []*evctl.Schema{version(1, test.old)}, New: version(2, test.new), Mode: test.mode, Semantics: evctl.Semantics{Policy: evctl.Strict}}
			j, err := compat.New().Decide(t.Context(), change)
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasPrefix(test.name, "removal") {
				j.Findings = impact.Judge(t.Context(), change, j.Findings, []impact.Consumer{{Name: "c", Versions: []int{1}, Reads: []string{""}}})
			}
			var got []string
			for _, f := range j.Findings {
				got = append(got, f.Rule+" "+f.Key)
			}
			has := func(prefix string) bool {
				return slices.ContainsFunc(got, func(s string) bool { return strings.HasPrefix(s, prefix) })
			}
			if !has(test.want) || test.not != "" && has(test.not) {
				t.Errorf("got %q, want %q and not %q", slices.Compact(got), test.want, test.not)
			}
		})
	}
}
