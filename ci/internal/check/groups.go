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
		if isBreak(f) && f.Baseline == nil {
			notes = append(notes, r.consumers.Undeclared[f.Subject]...)
		}
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}

// Background returns the notes that ask nothing of the change. The notes about consumers matter
// only to a change with a break of its own, or with an edit of the configuration, which names their lists.
func (r *Result) Background() []string {
	isOwnBreak := func(f evctl.Finding) bool {
		return isBreak(f) && f.Baseline == nil && (f.Accepted == nil || f.Accepted.New)
	}
	if slices.ContainsFunc(r.Findings, isOwnBreak) {
		return r.background
	}
	if r.Input.Policy.ConfigChanged {
		return slices.Concat(r.background, r.GroupNotes())
	}
	return slices.Concat(r.background, r.consumerNotes, r.GroupNotes())
}

func isBreak(f evctl.Finding) bool {
	isIncompatible := evctl.Rule{ID: f.Rule}.Family() == "compat" && f.Severity > evctl.Info
	return isIncompatible || f.Digest != ""
}
