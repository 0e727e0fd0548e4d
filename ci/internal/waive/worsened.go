package waive

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
)

// markWorsened marks as introduced each error of lint that is only a warning among the base branch's
// findings. The fingerprint stays when, for example, a payment loses its doubtful key altogether.
func (w *Waiver) markWorsened(old []evctl.Finding) {
	addedErrors := map[string]int{}
	for _, f := range finding.Filter(w.out.Findings, w.isLintError) {
		addedErrors[f.ID()]++
	}
	for _, was := range finding.Filter(old, w.isLintError) {
		addedErrors[was.ID()]--
	}
	for _, was := range old {
		if addedErrors[was.ID()] > 0 && !w.isLintError(was) {
			w.out.Introduced[was.ID()] = true
		}
	}
}

// markWorsenedInBaseline is markWorsened for the errors that the baseline covers. Its entries have no severity.
func (w *Waiver) markWorsenedInBaseline(ctx context.Context) error {
	covered := finding.Filter(w.out.Findings, func(f evctl.Finding) bool { return f.Baseline != nil && w.isLintError(f) })
	editsCode := w.Change.HasBase() && w.Change.Touches(change.IsGo)
	if len(covered) == 0 || !editsCode {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, covered)
	if err != nil {
		return fmt.Errorf("check the base branch for the errors in the baseline: %w", err)
	}
	w.markWorsened(old)
	return nil
}

func (w *Waiver) isLintError(f evctl.Finding) bool {
	return finding.Family(f) == "lint" && w.Policy.Severity(f) == evctl.Error
}
