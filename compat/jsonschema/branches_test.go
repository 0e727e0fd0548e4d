package jsonschema

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// holders are schemas with a branch _, by its pointer.
var holders = map[string]string{
	"/anyOf/0":               `{"anyOf":[_,{"type":"null"}]}`,
	"/$defs/m":               `{"items":{"oneOf":[{"type":"null"},{"$ref":"#/$defs/m"}]},"$defs":{"m":_}}`,
	"/oneOf/1":               `{"oneOf":[{"type":"object","required":["t"],"properties":{"t":{"const":0}}},_,{"type":"string"}]}`,
	"/allOf/1/then":          `{"required":["t"],"allOf":[{"if":{"properties":{"t":{"const":0}}},"then":{"required":["z"]}},{"if":{"properties":{"t":{"const":1}}},"then":_}]}`,
	"/else":                  `{"if":{"type":"string"},"else":_}`,
	"/dependentSchemas/t":    `{"dependentSchemas":{"t":_}}`,
	"/anyOf/1":               `{"anyOf":[{"type":"string"},_],"unevaluatedProperties":false}`,
	"/anyOf/0/items/oneOf/0": `{"anyOf":[{"type":"array","items":{"oneOf":[_,{"type":"string"}]}},{"type":"number"}]}`,
}

func holding(holder, properties string) *evctl.Schema {
	branch := `{"type":"object","required":["t"],"properties":{"t":{"const":1},` + properties + `}}`
	return schemaOf(`{"$schema":"https://json-schema.org/draft/2020-12/schema",` + strings.Replace(holder[1:], "_", branch, 1))
}

func TestEachReasonInABranchIsItsOwnFinding(t *testing.T) {
	for at, holder := range holders {
		for _, policy := range []evctl.Policy{evctl.Strict, evctl.Lenient} {
			old := holding(holder, `"a":{"enum":["x"]},"b":{"maxLength":3},"c":{"minimum":0}`)
			new := holding(holder, `"a":{"enum":["x","y"]},"b":{"maxLength":4},"c":{"minimum":1}`)
			var got []string
			for _, f := range compare(t, old, new, evctl.Semantics{Policy: policy}).Findings {
				if f.Witness != nil && !f.Witness.Unverified && f.Old.Path == f.Path {
					got = append(got, f.Rule+" "+strings.TrimPrefix(f.Path, at+"/properties/"))
				}
			}
			if want := []string{"compat/enum-value-added a/enum", "compat/length-widened b/maxLength", "compat/bound-narrowed c/minimum"}; !slices.Equal(got, want) {
				t.Errorf("%s, %s: got %q, want %q", at, policy, got, want)
			}
		}
	}
}

func TestRenamesInBranches(t *testing.T) {
	for at, holder := range holders {
		got, err := New().Renames(t.Context(), holding(holder, `"amount":{"type":"integer"}`), holding(holder, `"total":{"type":"integer"}`))
		if err != nil || len(got) != 1 || got[0].Path != at+"/properties/total" {
			t.Errorf("%s: got %v, %v", at, got, err)
		}
	}
}

func TestRenamesInUntaggedBranches(t *testing.T) {
	const was = `{"anyOf":[{"type":"string"},{"properties":{"amount":{"type":"integer"},"id":{"type":"string"}}}]}`
	for branches, want := range map[string]int{
		`{"properties":{"total":{"type":"integer"},"id":{"type":"string"}}}`:                 1,
		`{"type":"null"},{"properties":{"total":{"type":"integer"},"id":{"type":"string"}}}`: 1,
		`{"properties":{"kind":{"const":"other"},"total":{"type":"integer"}}}`:               0,
	} {
		got, err := New().Renames(t.Context(), schemaOf(was), schemaOf(`{"anyOf":[{"type":"string"},`+branches+`]}`))
		if err != nil || len(got) != want {
			t.Errorf("%s: got %v, %v; want %d", branches, got, err, want)
		}
	}
}

// TestWideSchemas has a hundred of each form, in which # is its number and _ a
// string that grows longer, in one of them or in all.
func TestWideSchemas(t *testing.T) {
	const (
		tagged      = `{"type":"object","required":["t","f#"],"properties":{"t":{"const":#},"f#":_}}`
		conditional = `{"if":{"properties":{"t":{"const":#}}},"then":{"required":["f#"],"properties":{"f#":_}}}`
	)
	for _, test := range [][2]string{
		{`"anyOf":[%s]`, tagged},
		{`"oneOf":[%s],"unevaluatedProperties":false`, tagged},
		{`"anyOf":[%s]`, `{"type":"object","required":["f#"],"properties":{"f#":_},"additionalProperties":false}`},
		{`"oneOf":[%s]`, `{"type":"object","required":["meta"],"properties":{"meta":` + tagged + `}}`},
		{`"type":"object","required":["t"],"allOf":[%s],"unevaluatedProperties":false`, conditional},
		{`"dependentSchemas":{%s}`, `"a#":{"required":["b#"],"properties":{"b#":_}}`},
		{`"patternProperties":{%s}`, `"p#-":_`},
	} {
		schema := func(longer int) string {
			return fmt.Sprintf(test[0], list(100, func(i int) string {
				text := `{"type":"string","maxLength":1}`
				if i < longer {
					text = `{"type":"string","maxLength":2}`
				}
				return strings.NewReplacer("#", strconv.Itoa(i), "_", text).Replace(test[1])
			}))
		}
		backward(t, schema(0), schema(1), evctl.Compatible)
		backward(t, schema(0), schema(100), evctl.Compatible)
		backward(t, schema(1), schema(0), evctl.Incompatible)
	}
}

// Nothing tells these branches apart but the names that they are closed to, and a
// lenient reader drops the name that one of them gains.
func TestWideUnionsOfClosedBranches(t *testing.T) {
	for _, keyword := range []string{"anyOf", "oneOf"} {
		for _, beside := range []string{``, `,"m#":{"type":"string"}`, `,"note":{"type":"string"}`} {
			union := func(branches int, gained string) *evctl.Schema {
				return schemaOf(`{"type":"object","` + keyword + `":[` + list(branches, func(i int) string {
					inner := `"v":{"type":"string"}`
					if i == 50 {
						inner += gained
					}
					return strings.ReplaceAll(`{"properties":{"k#":{"properties":{`+inner+`}}`+beside+`},"additionalProperties":false}`, "#", strconv.Itoa(i))
				}) + `]}`)
			}
			grown := evctl.Compatible // what is left of the new branch's events suits all old ones
			if keyword == "oneOf" {
				grown = evctl.Incompatible
			}
			for next, want := range map[*evctl.Schema]evctl.Verdict{union(100, `,"x":{"type":"null"}`): evctl.Compatible, union(101, ""): grown} {
				if j := compare(t, union(100, ""), next, evctl.Semantics{}); j.Verdict != want {
					t.Errorf("%s of 100 with %q beside a name: got %s, want %s", keyword, beside, j.Verdict, want)
				}
			}
		}
	}
}

// No branch cancels where a definition changes that all of them use, or where one
// changes a property that all had in common.
func TestWideUnionsThatChangeAlike(t *testing.T) {
	const was, is = `{"properties":{"v":{"type":"string"}}}`, `{"properties":{"v":{"type":"string"},"w":{"type":"string"}}}`
	for keyword, told := range map[string]string{"oneOf": `"required":["a#"],`, "anyOf": ``} {
		union := func(changed int, to string) *evctl.Schema {
			return schemaOf(`{"` + keyword + `":[` + list(80, func(i int) string {
				common := was
				if i < changed {
					common = to
				}
				return strings.ReplaceAll(`{"type":"object",`+told+`"properties":{"a#":{"type":"string"},"b#":{"type":"integer"},"common":`+common+`}}`, "#", strconv.Itoa(i))
			}) + `]}`)
		}
		for _, test := range []struct {
			changed int
			to      string
			want    evctl.Verdict
		}{{80, is, evctl.Compatible}, {80, `{"properties":{"v":{"type":"null"}}}`, evctl.Incompatible}, {1, is, map[string]evctl.Verdict{"oneOf": evctl.Incompatible, "anyOf": evctl.Compatible}[keyword]}} {
			if j := compare(t, union(0, was), union(test.changed, test.to), evctl.Semantics{}); j.Verdict != test.want {
				t.Errorf("%s with %s in %d branches: got %s, want %s", keyword, test.to, test.changed, j.Verdict, test.want)
			}
		}
	}
}

func TestChangesBesideARequiredPatternThatIsNoAutomaton(t *testing.T) {
	for _, pattern := range []string{`^[a-z-]{3,}(?<!-)$`, `^(['"]).+\1$`, `^(x)?y\1$`, `^(?<q>ab)-\k<q>$`, `^[0-9]{4,65535}$`, `^(?i:abc)$`} {
		schema := func(length int) string {
			return fmt.Sprintf(`"type":"object","required":["p"],"properties":{"p":{"type":"string","pattern":%q},"v":{"maxLength":%d}}`, pattern, length)
		}
		backward(t, schema(1), schema(2), evctl.Compatible)
		backward(t, schema(2), schema(1), evctl.Incompatible)
	}
	backward(t, `"const":"b"`, `"pattern":"^(|b)+\\1$"`, evctl.Undecided) // the validators would say yes, ECMA-262 says no
	backward(t, `"const":"y"`, `"pattern":"^(x)?y\\1$"`, evctl.Compatible)
}

func TestWitnessTakesTheShortWayThroughDefinitions(t *testing.T) {
	ring := func(length int) string {
		return `"$defs":{` + list(30, func(i int) string {
			return fmt.Sprintf(`"%d":{"properties":{"next":{"$ref":"#/$defs/%d"},"skip":{"$ref":"#/$defs/%d"},"v":{"maxLength":%d}}}`, i, (i+1)%30, (i+14)%30, i/29*length)
		}) + `}`
	}
	for _, root := range []string{`"$ref":"#/$defs/0",`, `"not":{"not":{"$ref":"#/$defs/0"}},`} {
		j := backward(t, root+ring(2), root+ring(1), evctl.Incompatible)
		if len(j.Findings) != 1 || strings.Count(string(j.Findings[0].Witness.Value), "{") != 4 {
			t.Errorf("%s got %v, want one event with a step and two skips", root, j.Findings)
		}
	}
}

func TestEmptyReferenceIsTheRoot(t *testing.T) {
	backward(t, anArray, anArray+`,"items":{"$ref":""}`, evctl.Incompatible)
	backward(t, anArray+`,"items":{"$ref":""}`, anArray+`,"items":{"$ref":"#"}`, evctl.Compatible)
}

func TestValuesOfOneEnumLeaveRoomForOtherReasons(t *testing.T) {
	var j evctl.Judgement
	withStoppedClock(t, 2*maxTime, func(t *testing.T) { // two policies
		j = backward(t, `"properties":{"a":{"enum":[`+list(2*maxReasons, strconv.Itoa)+`]},"z":{}}`, `"properties":{"a":{"enum":[0]},"z":{"minimum":0}}`, evctl.Incompatible)
	})
	for _, rule := range []string{"compat/bound-narrowed", "compat/more-reasons"} {
		if !slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool { return f.Rule == rule }) {
			t.Errorf("no %s among %d findings", rule, len(j.Findings))
		}
	}
}

func TestValuesOfOtherBranchesAreNoReasons(t *testing.T) {
	const union = `"anyOf":[{"required":["x"],"properties":{"k":{"const":1},"t":{%s}}},{"required":["y"],"properties":{"k":{"const":2},"t":{"enum":[1,2,3]}}}]`
	if j := backward(t, fmt.Sprintf(union, ``), fmt.Sprintf(union, `"const":0`), evctl.Incompatible); len(slices.DeleteFunc(j.Findings, func(f evctl.Finding) bool { return f.Witness == nil })) != 1 {
		t.Errorf("want one reason: %v", j.Findings)
	}
}

// So generators write a oneof of Protobuf.
func TestRecursivePropertyThatABranchDeclaresAgain(t *testing.T) {
	for _, last := range []string{`{"required":["leaf"]}`, `{}`} {
		tree := func(more string) *evctl.Schema {
			return schemaOf(`{"type":"object","properties":{"left":{"$ref":"#"},"list":{"items":{"$ref":"#"}},"leaf":{"type":"string"}` + more + `},"anyOf":[
				{"required":["left"],"properties":{"left":{"$ref":"#"}}},{"required":["list"],"properties":{"list":{"items":{"$ref":"#"}}}},` + last + `]}`)
		}
		if j := compare(t, tree(``), tree(`,"note":{"type":"string"}`), evctl.Semantics{}); j.Verdict != evctl.Compatible {
			t.Errorf("beside %s: got %s: %+v", last, j.Verdict, j.Findings)
		}
	}
}

// The reader drops what it forbids in f, at any depth.
func TestAlternativesThatNestWithoutEnd(t *testing.T) {
	nested := func(f string) *evctl.Schema {
		return schemaOf(strings.NewReplacer("_", f, "@a", `{"$ref":"#"}`, "@b", `{"$ref":"#/$defs/b"}`).Replace(
			`{"properties":{"x":@a,"f":_},"anyOf":[{"properties":{"x":@a,"f":_}},{"properties":{"x":@b,"f":_}}],
			"$defs":{"b":{"properties":{"x":@b,"f":_},"anyOf":[{"properties":{"x":@a}},{"properties":{"f":_}}]}}}`))
	}
	j, err := New().Compare(t.Context(), nested(`{"type":"object"}`), nested(`{"properties":{},"additionalProperties":false}`), both[:1], evctl.Semantics{})
	if err != nil || j.Verdict != evctl.Compatible {
		t.Errorf("got %s, %v: %+v", j.Verdict, err, j.Findings)
	}
}

// Of more alternatives than are looked at, the names of both sides are given up.
// That does not make them the same names: the reader drops what it forbids in f.
func TestNamesThatAreGivenUpAreNotAlike(t *testing.T) {
	wide := func(f string) *evctl.Schema {
		return schemaOf(`{"properties":{"f":` + f + `},"allOf":[` + list(2100, func(i int) string {
			return fmt.Sprintf(`{"properties":{"f":{"maxLength":%d}}}`, i)
		}) + `]}`)
	}
	j, err := New().Compare(t.Context(), wide(`{"type":"object"}`), wide(`{"properties":{},"additionalProperties":false}`), both[:1], evctl.Semantics{})
	if err != nil || j.Verdict != evctl.Undecided || strings.HasPrefix(j.Findings[0].Key, "unproven") {
		t.Errorf("got %s, %v: %+v; want a doubt about the names", j.Verdict, err, j.Findings)
	}
}
