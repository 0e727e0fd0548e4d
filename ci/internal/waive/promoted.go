package waive

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
)

// dropPromoted drops each lint finding that an RFC rule reports at least as severely,
// and gives the RFC finding its remedy and call path. It runs after the exceptions and
// the baseline, whose entries for the lint finding stay in use.
func (w *Waiver) dropPromoted(context.Context) error {
	found := w.out.Findings
	clauses := map[evctl.Position][]int{}
	for i, f := range found {
		if finding.Family(f) == "rfc" {
			clauses[f.Position] = append(clauses[f.Position], i)
		}
	}
	excused := func(f evctl.Finding) bool { return f.Waived() || f.Baseline != nil }
	for i, f := range found {
		if finding.Family(f) != "lint" {
			continue
		}
		for _, j := range clauses[f.Position] {
			clause := &found[j]
			if clause.Repeats == f.ID() && clause.Severity >= f.Severity && excused(*clause) == excused(f) {
				clause.Remedy = f.Remedy
				clause.Related = f.Related
				clause.Confidence = f.Confidence
				found[i].Rule = ""
			}
		}
	}
	w.out.Findings = slices.DeleteFunc(found, func(f evctl.Finding) bool { return f.Rule == "" })
	return nil
}
