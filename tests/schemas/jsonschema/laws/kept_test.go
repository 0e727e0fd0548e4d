package laws_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// TestDecodedIsCompiled reads a form into another table: compiling the text there
// comes to the very same nodes.
func TestDecodedIsCompiled(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, from, to := written(t, root(t)), logic.NewTable(), logic.NewTable()
		kept := side(t, from, s)
		side(t, to, written(t, root(t)))
		got, _ := to.Decode(from.Encode([]logic.Lit{kept.Says, kept.Words}))
		if want := side(t, to, s); !slices.Equal(got, []logic.Lit{want.Says, want.Words}) {
			t.Fatalf("%s: decoded %v, compiled %v", s.Text, got, want)
		}
	})
}

// TestKeptFormsChangeNoAnswer asks about a history that an earlier run has
// compiled for another question.
func TestKeptFormsChangeNoAnswer(t *testing.T) {
	cache := diskcache.Open(t.TempDir(), 1<<26)
	rapid.Check(t, func(t *rapid.T) {
		a, b := root(t), root(t)
		change := evctl.Change{
			Old: []*evctl.Schema{version(a), written(t, root(t)), written(t, b), version(b)},
			New: version(a), Mode: evctl.Mode{Backward: true, Forward: rapid.Bool().Draw(t, "full"), All: true},
			Semantics: rapid.SampledFrom([]evctl.Semantics{strict, lenient, asserted}).Draw(t, "semantics"),
		}
		for i, old := range change.Old {
			old.Version = i + 1
		}
		decide := func(d *compat.Decider) string {
			j, err := d.Decide(t.Context(), change)
			if err != nil {
				t.Fatal(err)
			}
			return string(j.Verdict) + string(marshal(j.Findings))
		}
		decide(compat.New().Remember(cache, ""))
		change.New = version(with(a, "anyOf", inner(a), inner(b)))
		if got, want := decide(compat.New().Remember(cache, "")), decide(compat.New()); got != want {
			t.Fatalf("got  %s\nwant %s", got, want)
		}
	})
}
