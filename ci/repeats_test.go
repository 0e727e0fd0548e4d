package ci

import "testing"

func TestRestoredReferenceRepeatsABreakOfTheBaseline(t *testing.T) {
	const reference = `"x":{"$ref":"#/definitions/x"}`
	schema := func(properties, typ string) string {
		return `{"type":"object","properties":{` + properties + `},"definitions":{"x":{"type":"` + typ + `"}}}`
	}
	r := newRepo(t).
		commit("evctl.yaml", "version: 1\nschemas: [{path: '{subject}.json'}]\n", "a.json", schema(reference, "string")).
		commit("a.json", schema(reference, "integer"))
	r.must(writeBaseline)
	r.commit().commit("a.json", schema(reference, "string")).commit("a.json", schema("", "integer"))
	r.branch("restore").commit("a.json", schema(reference, "integer"))
	if f := find(t, r.must(), "compat/field-type-changed"); f.Waived() {
		t.Errorf("the repeated break is waived: %+v", f.Baseline)
	}
}
