package inventory

import (
	"context"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/git"
)

// settledAfter is the time without an edit after which a schema's breaks are assumed to be debt.
const settledAfter = 30 * 24 * time.Hour

// assumeDebt marks old breaks as known, as the baseline of evctl init would. A revert would be a new break.
func (s *source) assumeDebt(ctx context.Context) {
	edits := map[string][]git.Writing{} // by file, newest first
	for i, f := range s.report.Findings {
		if finding.Family(f) != "compat" || f.Severity != evctl.Error || f.Waived() || finding.BlocksAnalysis(f) {
			continue
		}
		file := f.Position.File
		if _, isRead := edits[file]; !isRead {
			edits[file], _ = git.Writings(ctx, s.repo, file) // a break without a date stays open
		}
		if len(edits[file]) == 0 || s.Now.Sub(edits[file][0].Time) < settledAfter {
			continue
		}
		since := dashboard.DayOf(edits[file][0].Time)
		s.report.Findings[i].Baseline = &evctl.BaselineState{Since: string(since)}
		s.out.Debt = append(s.out.Debt, dashboard.Debt{Repository: s.name, ID: f.ID(), Rule: f.Rule, Subject: f.Subject, Path: f.Path, Since: since})
	}
	s.report.Summarize()
}
