package waive

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/lint/jvm"
)

// traceReplaced gives the baseline entry of a dual write that is gone to the one that replaces it.
func (w *Waiver) traceReplaced(ctx context.Context, known *baseline.File) error {
	found := w.out.Findings
	// A call far from the change is not reported, but still needs its entry.
	far := slices.DeleteFunc(w.out.Code.Findings(), match.NewIndex(found).Mentions)
	calls := finding.Filter(append(far, found...), finding.IsDualWrite)
	inUse := known.Shrink(calls, func(string) bool { return true })
	var gone []evctl.Finding
	for _, e := range known.Entries {
		was := evctl.Finding{Rule: e.Rule, Subject: e.Subject, Site: e.ID, Severity: evctl.Error}
		if finding.IsDualWrite(was) && !slices.ContainsFunc(inUse.Entries, func(used baseline.Entry) bool { return used.ID == e.ID }) {
			gone = append(gone, was)
		}
	}
	known.Mark(calls)
	if err := w.markGrowth(ctx, calls); err != nil {
		return err
	}
	added := finding.Filter(calls, func(f evctl.Finding) bool { return !f.Waived() && !w.out.Introduced[f.ID()] })
	finding.PairDualWrites(gone, added, func(was, now evctl.Finding) {
		// Without the base branch's classes, a refactored call looks like a new call that takes a stale entry.
		if jvm.IsSource(now.Position.File) && !match.NewIndex(w.out.Code.JVM.Base).Mentions(now) {
			w.out.Notef("%s:%d: this dual write passes under the baseline entry %s of another call in %s; if the dual write is new, fix it and run evctl check --baseline write",
				now.Position.File, now.Position.Line, was.Site, now.Subject)
		}
		for i, f := range found {
			if f.ID() == now.ID() || f.Repeats == now.ID() {
				found[i].FormerIDs = append(slices.Clip(f.FormerIDs), was.Site)
			}
		}
	})
	return nil
}

// editsCode reports whether an analysis of the base branch's code may give other findings.
func (w *Waiver) editsCode() bool {
	return w.Change.HasBase() && (w.Change.Touches(change.IsGo) || w.Change.Touches(change.IsPython))
}

// markGrowth marks as introduced the calls that the change adds to a function with an unlisted call.
// The entry for such a call is stale, or belongs to the unlisted call.
func (w *Waiver) markGrowth(ctx context.Context, calls []evctl.Finding) error {
	hasUnlisted := map[string]bool{}
	for _, f := range calls {
		isReported := func(r evctl.Finding) bool { return r.Position == f.Position }
		if !f.Waived() && !jvm.IsSource(f.Position.File) && slices.ContainsFunc(w.out.Findings, isReported) { // the base branch has no classes
			hasUnlisted[f.Subject] = true
		}
	}
	if len(hasUnlisted) == 0 || !w.editsCode() {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, calls)
	if err != nil {
		return fmt.Errorf("check the base branch for the dual writes that are known: %w", err)
	}
	index := match.NewIndex(old)
	for _, f := range calls {
		if _, onBase := index.Take(f); !onBase && hasUnlisted[f.Subject] {
			w.out.Introduced[f.ID()] = true
		}
	}
	return nil
}
