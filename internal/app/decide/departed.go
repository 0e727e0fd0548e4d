package decide

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	compatrules "github.com/evctl/evctl/compat/rules"
)

// addDeparted adds the doubts about types that leave the repository with the new version.
// compat.Check compares such types by name in all published versions, so only the change that
// moves a type answers for the move.
func (q Question) addDeparted(ctx context.Context, decider evctl.Decider, j *evctl.Judgement) error {
	if !q.History || q.Merged || j.Verdict == evctl.Invalid || len(q.Old) == 0 {
		return nil
	}
	last := q.Old[len(q.Old)-1]
	before := last
	for _, old := range q.Old {
		if old.Version == q.New.Version && old.File != last.File {
			before = old // a version file is compared with its own published state
		}
	}
	isRemote := before.ID != 0 || before.GUID != "" // a registry also holds what the repository never had
	wasSupplied := func(name string) bool { return before.Refs[name] != nil }
	if isRemote || !slices.ContainsFunc(q.New.Opaque, wasSupplied) {
		return nil
	}
	change := q.Change
	change.Old, change.Published = []*evctl.Schema{before}, false
	whole, err := decider.Decide(ctx, change)
	if err != nil {
		return err
	}
	known := j.Findings
	for _, f := range whole.Findings {
		isSame := func(other evctl.Finding) bool { return other.ID() == f.ID() }
		if f.Rule == compatrules.Undecided.ID && !slices.ContainsFunc(known, isSame) {
			j.Findings = append(slices.Clip(j.Findings), f)
			j.Verdict = worse(j.Verdict, evctl.Undecided)
		}
	}
	return nil
}
