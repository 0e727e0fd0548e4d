package waive

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
)

// traceCalls takes the earlier forms from each call that the change adds to a function: what was
// recorded for the whole function, or for a helper, covers only the calls that the base branch has.
func (w *Waiver) traceCalls(ctx context.Context) error {
	found := w.out.Findings
	calls := finding.Filter(found, func(f evctl.Finding) bool { return f.Site != "" })
	recorded := w.Policy.Exceptions != nil || change.Exists(w.Change.Head.Files, w.Policy.Config.BaselineFile())
	recorded = recorded || slices.ContainsFunc(calls, hasFormerReason)
	changed := w.Change.Touches(change.IsGo)
	if len(calls) == 0 || !recorded || !changed || !w.Change.HasBase() {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, calls)
	if err != nil {
		return fmt.Errorf("check the base branch for the calls that are known: %w", err)
	}
	index := match.NewIndex(old)
	for i, f := range found {
		if f.Site == "" {
			continue
		}
		was, onBase := index.Take(f)
		if onBase && w.losesException(was, f) {
			w.out.Introduced[f.ID()] = true
			found[i].Message += "; its exception is for " + was.FormerRule + ", which another call of this function now has"
		}
		if !onBase {
			found[i] = withoutFormerForms(f)
			// The baseline entry under this fingerprint belongs to a call that has moved away.
			hadSite := func(was evctl.Finding) bool { return slices.Contains(was.FormerIDs, f.Site) }
			if codefacts.OppositeRule(f.Rule) != "" && slices.ContainsFunc(old, hadSite) {
				w.out.Introduced[f.ID()] = true
			}
		}
	}
	return nil
}

// losesException reports whether an exception has followed a call across the commit, and the change
// puts another call on the former side. That call takes the exception, so one of the two must fail.
func (w *Waiver) losesException(was, now evctl.Finding) bool {
	if w.Policy.Exceptions == nil || was.Rule != now.Rule || was.FormerRule == "" || now.FormerRule != "" {
		return false
	}
	marked := w.Policy.Exceptions.Apply([]evctl.Finding{was, now}, w.Policy.ExceptionRun)
	return marked[0].Waived() && !marked[1].Waived()
}

// hasFormerReason reports whether the //evctl:ignore of a call was written for an earlier form of its finding.
func hasFormerReason(f evctl.Finding) bool { return f.Former != nil && f.Former.Ignore != nil }

func withoutFormerForms(f evctl.Finding) evctl.Finding {
	if hasFormerReason(f) {
		f.Ignore = nil
	}
	forms := codefacts.Spelled(f)
	f.Former, f.FormerRule = nil, ""
	f.FormerIDs, f.FormerPaths, f.FormerSubjects = nil, nil, nil
	for _, form := range forms {
		if form.ID() == f.Site { // the call itself may have had another name
			f.FormerIDs = []string{codefacts.Spell(form)}
		}
	}
	return f
}
