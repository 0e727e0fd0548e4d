package ci

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	compatrules "github.com/evctl/evctl/compat/rules"
)

// graded applies the configuration's severities, and adds the gaps in coverage.
func (r *run) graded(found []evctl.Finding) []evctl.Finding {
	found = r.severities(r.wanted(found))
	return append(found, r.severities(r.unexplained(found))...)
}

// waive applies the exceptions, the accepted breaks, then the baseline.
func (r *run) waive(ctx context.Context, s *sides, found []evctl.Finding) ([]evctl.Finding, error) {
	if err := r.traceBreaks(ctx, s, found); err != nil {
		return nil, err
	}
	if err := r.traceCalls(ctx, s, found); err != nil {
		return nil, err
	}
	found = r.except(found)
	r.recallExpired(found)
	if err := r.dropReused(ctx, s, found); err != nil {
		return nil, err
	}
	found, err := r.applyAccepted(ctx, s, found)
	if err != nil {
		return nil, err
	}
	return found, r.baseline(ctx, s, found)
}

// wanted drops the findings that --only and --skip leave out. What a comparison did
// not reach may be of any compat rule.
func (r *run) wanted(found []evctl.Finding) []evctl.Finding {
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		if f.Rule == compatrules.MoreReasons.ID && r.selected.family("compat") {
			return slices.Contains(r.selected.skip, f.Rule)
		}
		return !r.selected.rule(f.Rule)
	})
}

// severities applies the configuration's severities and drops what is off.
func (r *run) severities(found []evctl.Finding) []evctl.Finding {
	for i := range found {
		found[i].Severity = r.severity(found[i])
	}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return f.Severity == evctl.Off })
}

// complete reports whether this run would have found every finding of a rule.
func (r *run) complete(rule string) bool {
	family, _, _ := strings.Cut(rule, "/")
	f := r.ledger[family]
	if family == "registry" && r.unasked {
		return false
	}
	return r.options.All && f != nil && (f.State == report.LookedAt || f.State == report.Cached) && r.selected.rule(rule)
}
