package waive

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/match"
)

// traceCalls takes the earlier forms from each call that the change adds to a function: what was
// recorded for the whole function covers only the calls that the base branch has.
func (w *Waiver) traceCalls(ctx context.Context) error {
	found := w.out.Findings
	calls := finding.Filter(found, func(f evctl.Finding) bool { return f.Site != "" })
	recorded := w.Policy.Exceptions != nil || change.Exists(w.Change.Head.Files, w.Policy.Config.BaselineFile())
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
		if f.Site != "" && index.First(f.Site) == nil {
			found[i].FormerIDs = nil
			for _, form := range codefacts.Spelled(f) {
				if form.ID() == f.Site { // the call itself may have had another name
					found[i].FormerIDs = []string{codefacts.Spell(form)}
				}
			}
			found[i].FormerPaths = nil
			found[i].FormerSubjects = nil
		}
	}
	return nil
}
