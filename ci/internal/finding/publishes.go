package finding

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// IsDualWrite reports whether a finding is about a publish beside a write, on either side of the commit.
func IsDualWrite(f evctl.Finding) bool { return codefacts.OppositeRule(f.Rule) != "" }

// PairDualWrites keeps a function's dual writes known while their number does not grow. It pairs each
// one that is gone with the most similar added one of the same function, and not of a higher severity.
// An exception or an ignore comment is a decision about one call, so such a call is in no pair.
func PairDualWrites(gone, added []evctl.Finding, pair func(was, now evctl.Finding)) {
	isExempt := func(f evctl.Finding) bool { return !IsDualWrite(f) || f.Exception != nil || f.Ignore != nil }
	gone, added = slices.DeleteFunc(slices.Clone(gone), isExempt), slices.DeleteFunc(slices.Clone(added), isExempt)
	// A warning has fewer candidates than an error, so warnings choose first.
	slices.SortStableFunc(gone, func(a, b evctl.Finding) int { return int(a.Severity) - int(b.Severity) })
	for _, was := range gone {
		best := -1
		for i, f := range added {
			isInFunction := f.Subject == was.Subject || slices.Contains(f.FormerSubjects, was.Subject)
			if isInFunction && f.Severity <= was.Severity && (best < 0 || sharedSteps(was, f) > sharedSteps(was, added[best])) {
				best = i
			}
		}
		if best >= 0 {
			pair(was, added[best])
			added = slices.Delete(added, best, best+1)
		}
	}
}

// sharedSteps counts the steps that the call chains of two findings have in common.
func sharedSteps(a, b evctl.Finding) (n int) {
	for _, step := range a.Related {
		if slices.ContainsFunc(b.Related, func(r evctl.Related) bool { return r.Message == step.Message }) {
			n++
		}
	}
	return n
}
