package ci

import (
	"context"
	"sync"
	"testing"

	"github.com/evctl/evctl"
)

// A countingDecider counts the comparisons of each subject.
type countingDecider struct {
	evctl.Decider
	mu     sync.Mutex
	counts map[string]int
}

func (d *countingDecider) Decide(ctx context.Context, c evctl.Change) (evctl.Judgement, error) {
	d.mu.Lock()
	d.counts[c.New.Subject]++
	d.mu.Unlock()
	return d.Decider.Decide(ctx, c)
}

func countingGate(t *testing.T, r *repo) (*gate, map[string]int) {
	g, err := openGate(t.Context(), Options{Dir: r.root})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.close)
	decider := &countingDecider{Decider: g.engine.Decider, counts: map[string]int{}}
	g.engine.Decider = decider
	return g, decider.counts
}

func avroRecord(name, total, more string) string {
	return `{"type":"record","name":"` + name + `","fields":[{"name":"total","type":"` + total + `"}` + more + `]}`
}

// withMergedBreak has the subjects a and b, and a break in a.
func withMergedBreak(t *testing.T) *repo {
	return newRepo(t).
		commit("evctl.yaml", "version: 1\nschemas: [{path: '{subject}.avsc'}]\n", "a.avsc", avroRecord("A", "int", ""), "b.avsc", avroRecord("B", "int", "")).
		commit("a.avsc", avroRecord("A", "string", ""))
}

func (r *repo) harmlessChange() *repo {
	return r.branch("harmless").commit("a.avsc", avroRecord("A", "string", `,{"name":"n","type":"int","default":0}`))
}

func TestBaseFindingsAreComputedOnce(t *testing.T) {
	g, counts := countingGate(t, withMergedBreak(t).harmlessChange())
	result, err := g.engine.Check(t.Context(), g.change, g.policy, g.scope)
	if err != nil {
		t.Fatal(err)
	}
	for _, wantWork := range []bool{true, false} {
		clear(counts)
		found, err := result.BaseFindings(t.Context(), result.Findings)
		if err != nil || len(found) == 0 || (counts["a"] > 0) != wantWork {
			t.Errorf("%d findings from %d comparisons, error %v", len(found), counts["a"], err)
		}
	}
}

func TestUnrelatedAcceptedBreakCostsNoComparison(t *testing.T) {
	comparisons := func(r *repo) int {
		g, counts := countingGate(t, r.harmlessChange())
		if _, _, err := g.judge(t.Context(), g.scope); err != nil {
			t.Fatal(err)
		}
		return counts["a"]
	}
	accepting := withMergedBreak(t)
	accepting.write("b.avsc", avroRecord("B", "string", ""))
	accepting.accept()
	without, with := comparisons(withMergedBreak(t)), comparisons(accepting.commit())
	if without == 0 || with != without {
		t.Errorf("%d comparisons with the accepted break, and %d without", with, without)
	}
}

func TestBreakOutsideTheBaselineIsNotTraced(t *testing.T) {
	comparisons := func(accepts bool) int {
		r := withMergedBreak(t).commit("evctl.baseline.yaml", "version: 1\nfindings: []\n")
		if accepts {
			r.branch("accepting").write("b.avsc", avroRecord("B", "string", ""))
			r.accept()
			r.commit()
		}
		g, counts := countingGate(t, r.harmlessChange())
		if _, _, err := g.judge(t.Context(), g.scope); err != nil {
			t.Fatal(err)
		}
		return counts["a"]
	}
	if without, with := comparisons(false), comparisons(true); with != without {
		t.Errorf("%d comparisons with the accepted break, and %d without", with, without)
	}
}

func TestUnrelatedExceptionCostsNoComparison(t *testing.T) {
	comparisons := func(files ...string) int {
		g, counts := countingGate(t, withMergedBreak(t).commit(files...).harmlessChange())
		if _, _, err := g.judge(t.Context(), g.scope); err != nil {
			t.Fatal(err)
		}
		return counts["a"]
	}
	other := evctl.Finding{Rule: "compat/field-type-changed", Severity: evctl.Error, Subject: "b", Digest: "0"}
	if without, with := comparisons(), comparisons(exceptionsFile, exceptionsFor([]evctl.Finding{other})); with != without {
		t.Errorf("%d comparisons with the exception, and %d without", with, without)
	}
}
