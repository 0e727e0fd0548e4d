package jsonschema

import (
	"fmt"
	"slices"
	"testing"

	"github.com/evctl/evctl"
)

// backward compares the keywords of two schemas under both policies, and fails
// on another verdict or on a witness that the validators have not confirmed.
func backward(t *testing.T, writer, reader string, want evctl.Verdict) (j evctl.Judgement) {
	t.Helper()
	for _, policy := range []evctl.Policy{evctl.Lenient, evctl.Strict} {
		var err error
		j, err = New().Compare(t.Context(), schemaOf("{"+writer+"}"), schemaOf("{"+reader+"}"), both[:1], evctl.Semantics{Policy: policy, Draft: "2020-12"})
		unverified := slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool { return f.Witness != nil && f.Witness.Unverified })
		if err != nil || j.Verdict != want || unverified {
			t.Errorf("%s: %.200s read by %.200s: got %s (unverified: %v), %v; want %s", policy, writer, reader, j.Verdict, unverified, err, want)
		}
	}
	return j
}

const (
	aString  = `"type":"string"`
	anArray  = `"type":"array"`
	aSet     = `"type":"array","uniqueItems":true`
	anObject = `"type":"object"`
)

func closedObject(properties int) string {
	return anObject + `,"additionalProperties":false,"properties":{` + list(properties, func(i int) string { return fmt.Sprintf(`"p%d":{}`, i) }) + `}`
}

func TestLargeCountsThatBreak(t *testing.T) {
	for _, pair := range [][2]string{
		{anArray, `"maxItems":10000`},
		{anArray + `,"prefixItems":[{"const":1}],"contains":{"type":"null"},"maxContains":2`, `"maxItems":1000`},
		{anArray + `,"minItems":1536,"items":{"type":"number"}`, `"items":{"type":"integer"}`},
		{aSet, `"maxItems":10000`},
		{aSet + `,"items":{"type":"integer","multipleOf":100}`, `"maxItems":5000`},
		{aSet + `,"items":{"type":"string","pattern":"^[0-9A-F]{8}-[0-9A-F]{4}$"}`, `"maxItems":5000`},
		{aSet + `,"items":{"type":"string","pattern":"^id-[a-z]+[.]json$"}`, `"maxItems":5000`},
		{aSet + `,"items":{"type":"object","required":["a","id"],"properties":{"a":{"const":1},"id":{"type":"string"}}}`, `"maxItems":1000`},
		{aSet + `,"items":{"type":"integer","minimum":0,"maximum":1000}`, `"maxItems":1000`},
		{anObject + `,"additionalProperties":{"type":"string"},"propertyNames":{"pattern":"^[a-z]+$"}`, `"maxProperties":10000`},
		{closedObject(400), `"maxProperties":399`},
		{aString, `"maxLength":1048576`},
		{aString + `,"pattern":"^([A-Za-z0-9+/]{4})*=$"`, `"maxLength":262144`},
		{aString + `,"maxLength":1e400`, `"maxLength":100000`},
	} {
		backward(t, pair[0], pair[1], evctl.Incompatible)
	}
}

func TestLargeCountsThatHold(t *testing.T) {
	for _, pair := range [][2]string{
		{anArray + `,"minItems":1536,"items":{"type":"integer"}`, `"items":{"type":"number"}`},
		{anArray + `,"prefixItems":[{}],"items":false`, `"maxItems":2147483647`},
		{anArray + `,"items":{"const":0},"contains":{"const":0},"maxContains":40`, `"maxItems":1000`},
		{aSet + `,"items":{"enum":[1,2,3]}`, `"maxItems":2147483647`},
		{aSet + `,"items":{"type":"integer","minimum":1,"maximum":1000}`, `"maxItems":1000`},
		{anObject + `,"required":["e"],"properties":{"e":{"type":"array","minItems":768}}`, `"required":["e"]`},
		{closedObject(400), `"maxProperties":400`},
		{anObject + `,"propertyNames":{"pattern":"^[a-z]{2}$"}`, `"maxProperties":676`},
		{aString + `,"pattern":"^[a-z]{1,10}$"`, `"maxLength":2147483647`},
		{aString + `,"pattern":"^(aa)*$","maxLength":500000001`, `"maxLength":500000000`},
		{aString + `,"maxLength":100000`, `"maxLength":1e30`},
	} {
		backward(t, pair[0], pair[1], evctl.Compatible)
	}
}

func TestCountsBeyondAnyWitnessAreNamed(t *testing.T) {
	for writer, keyword := range map[string]string{
		anArray: "maxItems", aSet: "maxItems", anObject: "maxProperties", aString: "maxLength", aString + `,"pattern":"^a*$"`: "maxLength",
	} {
		j := backward(t, writer, `"`+keyword+`":16777216`, evctl.Undecided)
		if len(j.Findings) != 1 || j.Findings[0].Key != "large "+keyword || j.Findings[0].Path != "/"+keyword {
			t.Errorf("%s: got %+v, want a doubt at %s", writer, j.Findings, keyword)
		}
	}
}

func TestManyContains(t *testing.T) {
	all := func(length int) string {
		return anArray + `,"allOf":[` + list(50, func(i int) string {
			return fmt.Sprintf(`{"contains":{"type":"object","required":["k"],"properties":{"k":{"const":%d},"v":{"maxLength":%d}}}}`, i, length)
		}) + `]`
	}
	backward(t, all(1), all(2), evctl.Compatible)
}

// Two items look alike only by a property that stands deep in them, or not at all.
func TestSetsOfItemsThatLookAlike(t *testing.T) {
	set := func(properties string) *evctl.Schema {
		return schemaOf(`{` + aSet + `,"items":{"properties":{"a":{"properties":{` + properties + `}}}}}`)
	}
	for added, want := range map[string]evctl.Verdict{`"b":{}`: evctl.Incompatible, `"b":false`: evctl.Compatible} {
		if j := compare(t, set(``), set(added), evctl.Semantics{}); j.Verdict != want {
			t.Errorf("%s: got %s, want %s", added, j.Verdict, want)
		}
	}
}

// The reader wants two items that look alike, and sees nothing of b.
func TestItemsThatMustLookDifferent(t *testing.T) {
	reader := schemaOf(`{"not":{"uniqueItems":true},"items":{"type":"object","properties":{"z":{"const":0}}}}`)
	for items, want := range map[int]evctl.Verdict{2: evctl.Incompatible, 3: evctl.Compatible} {
		writer := schemaOf(fmt.Sprintf(`{"type":"array","minItems":%d,"items":{"type":"object","properties":{"b":{},"z":{"const":0}}}}`, items))
		if j, err := New().Compare(t.Context(), writer, reader, both[:1], evctl.Semantics{}); err != nil || j.Verdict != want {
			t.Errorf("%d items: got %s, %v; want %s", items, j.Verdict, err, want)
		}
	}
}
