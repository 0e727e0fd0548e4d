package ci

import "testing"

func TestAvroNamesMayHaveUnicodeLetters(t *testing.T) {
	for ending, schema := range map[string]string{
		".avdl": `@namespace("blå") protocol P { enum Kjønn { Æ, Ø } record Søk { int aktørId; Kjønn k٣; } }`,
		".avsc": `{"type":"record","name":"blå.Søk","fields":[{"name":"aktørId","type":"int"},
			{"name":"k٣","type":{"type":"enum","name":"Kjønn","symbols":["Æ","Ø"]}}]}`,
	} {
		t.Run(ending, func(t *testing.T) {
			t.Parallel()
			r := newRepo(t).commit("evctl.yaml", "version: 1\nschemas: [{path: '{subject}"+ending+"'}]\n")
			if out := r.commit("a"+ending, schema).must(); len(out.Findings) > 0 {
				t.Fatalf("got %v", out.Findings)
			}
			out := r.branch("change").edit("a"+ending, "int", "string").must()
			if f := find(t, out, "compat/field-type-changed"); f.Witness == nil || f.Witness.Unverified {
				t.Errorf("no verified witness: %v", f)
			}
		})
	}
}
