package waive

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/internal/app/decide"
)

// dropRepeats takes the baseline from the breaks that a pull request makes again after a revert or a repair.
// A repeat that is merged stays known.
func (w *Waiver) dropRepeats(ctx context.Context, known *baseline.File) error {
	if w.Scope.All || w.Change.Landed {
		return nil
	}
	identities := map[string]string{}
	for _, e := range known.Entries {
		identities[e.ID] = e.Identity
	}
	merged := mergedBreaks{}
	predecessors := func(q decide.Question) []*evctl.Schema { return w.predecessors(ctx, q) }
	for i, f := range w.out.Findings {
		if f.Digest == "" || f.Baseline == nil || w.registryPast[f.ID()] || w.isMergedBreak(ctx, f, merged) {
			continue
		}
		isRepeat := false
		if stored := identities[f.ID()]; stored != "" {
			_, isRepeat = w.tracer.Match(ctx, f, identity.Parse(stored))
		}
		if isRepeat || w.tracer.UndoesRepair(ctx, f, predecessors) {
			w.out.Findings[i].Baseline = nil
		}
	}
	return w.tracer.Err()
}

// predecessors returns the states that lead to the new version of a question, oldest first.
// An edited version file follows its own former content, whatever later versions repair.
func (w *Waiver) predecessors(ctx context.Context, q decide.Question) []*evctl.Schema {
	states := slices.Clone(q.Old)
	if draft := w.Registries.Draft(ctx, q.New); draft != nil {
		states = append(states, draft)
	}
	if w.Registries.Head.InPlace(q.New.Subject) {
		return states
	}
	slices.SortStableFunc(states, func(a, b *evctl.Schema) int { return a.Version - b.Version })
	return slices.DeleteFunc(states, func(s *evctl.Schema) bool { return s.Version > q.New.Version })
}

// mergedBreaks holds the findings of a subject's last published state against an earlier version.
type mergedBreaks map[evctl.SchemaRef][]evctl.Finding

// isMergedBreak reports whether the base branch has a break too, with the same content. One comparison
// then spares the trace through the history. Equal content alone would not tell, since a change may
// add a reference to a place that it leaves alone.
func (w *Waiver) isMergedBreak(ctx context.Context, f evctl.Finding, merged mergedBreaks) bool {
	if len(f.Breaks) == 0 || w.Policy.ByTag() || !w.Registries.Head.InPlace(f.Subject) {
		return false
	}
	broken := evctl.SchemaRef{Subject: f.Subject, Version: slices.Max(f.Breaks)}
	if _, isCompared := merged[broken]; !isCompared {
		merged[broken] = w.compareBaseWith(ctx, broken)
	}
	return slices.ContainsFunc(merged[broken], func(old evctl.Finding) bool { return old.Digest == f.Digest && old.ID() == f.ID() })
}

// compareBaseWith compares the base branch's schema with the last state of a version. After an
// error there are no findings, so the tracer decides.
func (w *Waiver) compareBaseWith(ctx context.Context, version evctl.SchemaRef) []evctl.Finding {
	q, err := w.history(ctx, version.Subject)
	if err != nil || len(q.Old) == 0 {
		return nil
	}
	q.New = q.Old[len(q.Old)-1]
	q.Old = slices.DeleteFunc(q.Old, func(state *evctl.Schema) bool { return state.Version != version.Version })
	if len(q.Old) == 0 || !change.Exists(w.Change.Base.Files, q.New.File) { // a restored file inherits nothing
		return nil
	}
	q.Old = q.Old[len(q.Old)-1:]
	answer, err := schemas.Compare(ctx, w.Tools, q)
	if err != nil {
		return nil
	}
	return answer.Findings
}
