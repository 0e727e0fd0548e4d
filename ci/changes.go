package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/ci/report"
)

// listChanges adds what [Options.ListChanges] asks for to the report of a check.
func listChanges(ctx context.Context, in *check.Input, out *report.Report) (err error) {
	out.Subjects, err = schemas.Changes(ctx, in)
	needsReview := func(f evctl.Finding) bool {
		if f.Accepted != nil {
			return f.Accepted.New
		}
		isNewError := f.Severity == evctl.Error && finding.Family(f) != "exception" // an exception also expires without a change
		isInChange := f.Severity > evctl.Info && in.Change.Paths[f.Position.File]
		return !f.Waived() && (isNewError || isInChange)
	}
	hasExemption := slices.ContainsFunc(out.Exemptions, func(e report.Exemption) bool { return e.InChange })
	out.AffectsContracts = len(out.Subjects) > 0 || hasExemption || slices.ContainsFunc(out.Findings, needsReview)
	return err
}
