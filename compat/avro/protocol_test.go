package avro

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// decoded returns a schema from IDL, or from JSON if the text starts with a brace.
func decoded(t *testing.T, source string) *evctl.Schema {
	t.Helper()
	file := "a.avdl"
	if strings.HasPrefix(source, "{") {
		file = "a.avsc"
	}
	_, converted, err := schemafile.Decode(file, []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return text(file, string(converted))
}

func TestProtocols(t *testing.T) {
	const shared = "enum S {A}\nrecord P {S s;}\nrecord Q {S? s;}"
	for name, test := range map[string]struct {
		old, new string
		want     []string
	}{
		"added and reordered": {shared, "record N {}\nrecord Q {S? s;}\nrecord P {S s;}\nenum S {A}", nil},
		"shared type breaks once": {shared, strings.Replace(shared, "{A}", "{A, B}", 1),
			[]string{"1 FORWARD /types/S: symbol B was added to enum S"}},
		"any record is compared": {"record P {int n;}\nrecord Q {}", "record Q {}\nrecord P {\nlong n;}",
			[]string{`3 FORWARD /types/P/fields/0/type: field "n" changed from int to long`}},
		"event removed":      {shared, "enum S {A}\nrecord P {S s;}", []string{"1 BACKWARD : record Q was removed"}},
		"cycle removed":      {"record A {B? b;} record B {A? a;} record C {}", "record C {}", []string{"1 BACKWARD : record A was removed"}},
		"used type removed":  {"record M {} record P {M? m = null;}", "record P {}", nil},
		"event becomes used": {"record M {}", "record P {M m;} record M {}", nil},
		"another named type": {"record A {}\nrecord B {}\nrecord P {A x;}", "record A {}\nrecord B {}\nrecord P {B x;}", []string{
			`3 BACKWARD /types/P/fields/0: field "x" changed from record A to record B`,
			`3 FORWARD /types/P/fields/0: field "x" changed from record A to record B`}},
		"schema declaration": {"schema A; record A {}", "schema B; record B {}", []string{
			"1 BACKWARD /types/B: name of the record changed from A to B", "1 FORWARD /types/B: name of the record changed from A to B"}},
		"from .avsc":              {record("n.P", field("a", `"int"`)), "namespace n; record P {int a;} record Q {}", nil},
		"from .avsc without type": {record("n.P"), "namespace n; record Q {}", []string{"1 BACKWARD : record n.P was removed"}},
		"to .avsc":                {"enum S {A} record P {S s;}", record("P", field("s", `{"type": "enum", "name": "S", "symbols": ["A"]}`)), nil},
		"no types":                {"protocol P {}", "protocol P { void ping(); }", nil},
	} {
		j, err := New().Compare(t.Context(), decoded(t, test.old), decoded(t, test.new), []evctl.Direction{evctl.Backward, evctl.Forward}, evctl.Semantics{})
		var got []string
		for _, f := range j.Findings {
			got = append(got, fmt.Sprintf("%d %s %s: %s", f.Position.Line, f.Direction, f.Path, f.Message))
		}
		slices.Sort(got)
		if err != nil || !slices.Equal(got, test.want) || (j.Verdict == evctl.Compatible) != (test.want == nil) {
			t.Errorf("%s: %s, %v\n got %q\nwant %q", name, j.Verdict, err, got, test.want)
		}
	}
}

func TestHelpersOfAList(t *testing.T) {
	list := func(members ...string) string { return "[" + strings.Join(members, ",") + "]" }
	const optional = `{"name": "c", "type": ["null", "C"], "default": null}`
	m, c, other := record("M"), record("C"), record("Other")
	paid, withC := record("Paid", field("m", `"M"`)), record("Paid", field("m", `"M"`), optional)
	either := func(branches string) string { return record("Paid", field("x", branches)) }
	for name, test := range map[string]struct {
		old, new string
		want     evctl.Verdict
	}{
		"added":             {list(m, paid), list(m, c, withC), evctl.Compatible},
		"removed":           {list(m, c, withC), list(m, paid), evctl.Compatible},
		"first helper":      {record("Paid"), list(c, record("Paid", optional)), evctl.Compatible},
		"changed":           {list(m, paid), list(record("M", field("n", `"int"`)), paid), evctl.Incompatible},
		"further event":     {list(m, paid), list(m, other, paid), evctl.Incompatible},
		"event around":      {list(m), list(m, paid), evctl.Incompatible},
		"union of events":   {list(m, other, paid), list(m, c, other, withC), evctl.Incompatible},
		"union with null":   {list(`"null"`, m, paid), list(`"null"`, m, c, withC), evctl.Incompatible},
		"branch of a field": {list(m, either(`["M"]`)), list(m, c, either(`["M", "C"]`)), evctl.Incompatible},
	} {
		j, err := New().Compare(t.Context(), text("a.avsc", test.old), text("a.avsc", test.new), []evctl.Direction{evctl.Backward, evctl.Forward}, evctl.Semantics{})
		if err != nil || j.Verdict != test.want {
			t.Errorf("%s: got %s, %v", name, summary(j), err)
		}
	}
}

func TestImportedTypesAreCompared(t *testing.T) {
	version := func(amount string) *evctl.Schema {
		s := decoded(t, `namespace n; import idl "money.avdl"; record Paid { Money total; }`)
		s.Refs = map[string]*evctl.Schema{"n.Money": decoded(t, `@namespace("n") protocol M { record Money { Unit u; `+amount+` amount; } enum Unit {EUR} }`)}
		return s
	}
	j, err := New().Compare(t.Context(), version("long"), version("int"), []evctl.Direction{evctl.Backward}, evctl.Semantics{})
	if want := "incompatible; field-type-changed /types/n.Money/fields/1/type 0000"; err != nil || summary(j) != want {
		t.Errorf("got %s, %v, want %s", summary(j), err, want)
	}
}

func TestDecimalsMatchOnlyIfEqual(t *testing.T) {
	for _, other := range []string{"decimal(9, 3)", "decimal(8, 2)", "decimal(10, 2)"} {
		j, err := New().Compare(t.Context(), decoded(t, "schema decimal(9, 2);"), decoded(t, "schema "+other+";"), []evctl.Direction{evctl.Backward}, evctl.Semantics{})
		if err != nil || j.Verdict != evctl.Incompatible || len(j.Findings) != 1 {
			t.Errorf("%s: got %s, %v", other, summary(j), err)
		}
	}
}
