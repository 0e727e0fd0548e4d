package ci

import (
	"slices"

	"github.com/evctl/evctl"
)

// withoutPromoted drops each lint finding that an RFC rule reports at least as severely,
// and gives the RFC finding its remedy and call path. It runs after the exceptions and
// the baseline, whose entries for the lint finding stay in use.
func withoutPromoted(found []evctl.Finding) []evctl.Finding {
	clauses := map[evctl.Position][]int{}
	for i, f := range found {
		if familyOf(f) == "rfc" {
			clauses[f.Position] = append(clauses[f.Position], i)
		}
	}
	excused := func(f evctl.Finding) bool { return f.Waived() || f.Baseline != nil }
	for i, f := range found {
		if familyOf(f) != "lint" {
			continue
		}
		for _, j := range clauses[f.Position] {
			clause := &found[j]
			if clause.Repeats == f.ID() && clause.Severity >= f.Severity && excused(*clause) == excused(f) {
				clause.Remedy, clause.Related, clause.Confidence = f.Remedy, f.Related, f.Confidence
				found[i].Rule = ""
			}
		}
	}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return f.Rule == "" })
}
