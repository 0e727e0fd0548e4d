package waive

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// applyIgnores settles and lists the lint findings for which the code gives a reason. The RFC's rules
// have seen these findings as open, so a reason earns no pass.
func (w *Waiver) applyIgnores(context.Context) error {
	for i, f := range w.out.Findings {
		if f.Ignore == nil || f.Waived() {
			continue
		}
		refusal := w.refuseReason(f)
		w.out.Findings[i].Ignore = &evctl.IgnoreState{Reason: f.Ignore.Reason, Waives: refusal == "", Refusal: refusal}
		title := f.Rule + " is ignored"
		if refusal != "" {
			title = "evctl:ignore " + f.Rule + " has no effect"
		}
		w.out.Exemptions = append(w.out.Exemptions, report.Exemption{
			Kind: report.ByIgnore, Title: title, Covers: exceptions.Describe([]evctl.Finding{f}).String(),
			Reason: f.Ignore.Reason, Position: f.Position, InChange: w.Change.Paths[f.Position.File],
		})
	}
	return nil
}

// takesReason reports whether a new ignore comment with a reason would settle a finding.
func (w *Waiver) takesReason(ctx context.Context, f evctl.Finding) bool {
	isInSource := f.Position.Line > 0 && slices.Contains([]string{".go", ".java", ".kt", ".py"}, path.Ext(f.Position.File))
	hasComment := f.Ignore != nil || f.Exempt != ""
	if finding.Family(f) != "lint" || f.Rule == lintrules.NotAnalysed.ID || !isInSource || hasComment {
		return false
	}
	f.Ignore = &evctl.IgnoreState{}
	return w.refuseReason(f) == "" && !gocode.MayHitConsumer(ctx, w.out, f)
}

// refuseReason says why a reason cannot settle a finding, or returns "".
func (w *Waiver) refuseReason(f evctl.Finding) string {
	switch {
	case f.Rule == lintrules.Incomplete.ID, f.Rule == lintrules.Undecided.ID:
		return "a reason does not settle code that lint could not check"
	case f.Rule == lintrules.BadDirective.ID, f.Rule == lintrules.UnusedIgnore.ID:
		return "a reason does not settle a finding about a directive"
	case len(f.Consumers) > 0:
		return "the finding hits " + strings.Join(f.Consumers, ", ") + ", so it needs an exception"
	case len(w.Policy.ExceptionRun.Approvers) > 0:
		return "the base branch names approvers, so the finding needs an exception"
	}
	return f.Ignore.Refusal
}
