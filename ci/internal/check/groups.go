package check

import (
	"slices"

	"github.com/evctl/evctl"
)

// GroupNotes names the undeclared consumer groups of the subjects that the change breaks.
// An accepted or waived break counts, since it still reaches those groups.
func (r *Result) GroupNotes() (notes []string) {
	if r.consumers == nil {
		return nil
	}
	for _, f := range r.Findings {
		isIncompatible := evctl.Rule{ID: f.Rule}.Family() == "compat" && f.Severity > evctl.Info
		isBreak := isIncompatible || f.Digest != ""
		if isBreak && f.Baseline == nil {
			notes = append(notes, r.consumers.Undeclared[f.Subject]...)
		}
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}
