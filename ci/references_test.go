package ci

import (
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/report"
)

const referencesConfig = "version: 1\nschemas: [{path: '{subject}.json'}]\nexternal: ['https://x.example']\n"

func TestTheTextOfChangedReferences(t *testing.T) {
	object := func(m string) string { return `{"type":"object","properties":{"m":` + m + `}}` }
	url := func(name string) string { return `{"$ref":"https://x.example/` + name + `"}` }
	const four = `{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"},"c":{"type":"string"},"d":{"type":"string"}}}`
	for name, c := range map[string]struct {
		before, after string
		entries       int
		want, not     string
	}{
		"another URL": {url("a"), url("b"), 1, `property "m" changed from https://x.example/a to https://x.example/b, and a type outside`, "cannot read"},
		"and a break": {url("a") + `,"n":{"type":"string"}`, url("b") + `,"n":{"type":"integer"}`, 2, `property "m" changed from https://x.example/a to`, "more reasons"},
		"no more URL": {url("a"), `{"type":"string"}`, 1, `property "m" changed from https://x.example/a to string`, "publish"},
		"typo":        {`{}`, `{},"n":{"$ref":"typo.json"}`, 1, "used by a", "2 errors"},
		"one edit":    {`{"type":"object"}`, `{"$ref":"lib/four.json"}`, 1, "3 more breaks at this place", "a.json:1"},
		"four edits":  {four, strings.ReplaceAll(four, "string", "boolean"), 4, "4 errors", "more breaks"},
		"four URLs":   {`{}`, `{},"a":` + url("a") + `,"b":` + url("b") + `,"c":` + url("c") + `,"d":` + url("d"), 0, "example/c, and 1 more", "example/d"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRepo(t).commit("evctl.yaml", referencesConfig, "a.json", object(`{"$ref":"b.json"}`), "b.json", object(c.before), "lib/four.json", four)
			r.branch("change")
			out := r.commit("b.json", object(c.after)).must()
			var b strings.Builder
			if err := report.Text(&b, &out, report.Style{Brief: true, Verbose: c.entries == 0}); err != nil {
				t.Fatal(err)
			}
			got := b.String()
			if strings.Count(got, " error: ") != c.entries || !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
				t.Errorf("want %d entries with %q and without %q, got\n%s", c.entries, c.want, c.not, got)
			}
		})
	}
}

func TestAURLOfThisRepositoryMeansItsFile(t *testing.T) {
	for folder, isOwn := range map[string]bool{
		"raw.githubusercontent.com/acme/shop/main":            true,
		"raw.githubusercontent.com/acme/shop/refs/heads/main": true,
		"git.example.com/acme/team/shop/-/raw/main":           true,
		"raw.githubusercontent.com/acme/shop/v1.2.0":          false,
		"raw.githubusercontent.com/acme/other/main":           false,
	} {
		t.Run(folder, func(t *testing.T) {
			t.Parallel()
			r := newRepo(t).commit("evctl.yaml", referencesConfig, "a.json", `{"$ref":"https://`+folder+`/lib/m.json"}`, "lib/m.json", `{"type":"integer"}`)
			r.git("config", "remote.origin.url", "git@git.example.com:fork/shop.git")
			r.branch("change")
			found := r.commit("lib/m.json", `{"type":"string"}`).must(only("compat/field-type-changed")).Findings
			if (len(found) > 0) != isOwn {
				t.Errorf("got %v, want a break: %v", found, isOwn)
			}
		})
	}
}
