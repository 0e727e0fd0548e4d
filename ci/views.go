package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
)

// analysesForServices reports whether the RFC's rules get an analysis of the Go code although
// lint made none. A hook leaves the choice to lint, and so does the check of the base branch,
// which selects lint if the change was analysed.
func (r *run) analysesForServices(s *sides) bool {
	leftToLint := s.old || r.options.Staged && r.selected.family("lint")
	return r.analysed == nil && !leftToLint && r.selected.family("rfc") && !slices.Contains(r.selected.skip, "lint")
}

// analyseForServices analyses all Go code without reporting lint's findings. If lint is selected,
// the change touches no code, and so does not answer for an analysis that fails.
func (r *run) analyseForServices(ctx context.Context, s *sides) error {
	modules, err := r.modules(s)
	if err != nil || len(modules) == 0 {
		return err
	}
	a, err := r.analyse(ctx, s, modules, nil)
	if err == nil && (a.packages > 0 || !r.selected.family("lint")) {
		r.analysed = a.forServices()
	}
	return err
}

// unreportedViews returns a finding for each fact that a selected RFC rule leaves to a lint rule
// which --only leaves out. The finding has the severity of lint's, and its baseline entry.
func (r *run) unreportedViews(result contracts.Result) (found []evctl.Finding) {
	asked, err := newSelection(r.options, Rules()) // the base branch is checked with another selection
	if err != nil || len(asked.only) == 0 || r.analysed == nil {
		return nil
	}
	named, unreported := selection{only: slices.Concat(asked.only, asked.skip)}, map[string]evctl.Finding{}
	for _, f := range r.analysed.Findings {
		if !named.rule(f.Rule) {
			unreported[f.ID()] = f
		}
	}
	for _, s := range result.Services {
		for _, v := range s.Verdicts {
			viewed, ok := unreported[v.Repeats]
			if !ok || v.Views == "" || !asked.rule(v.Rule) || v.Waiver != nil && v.Waiver.Waives {
				continue
			}
			v.Views, v.Due, v.Severity = "", "", r.severity(viewed)
			if f, ok := v.Finding(); ok {
				f.Remedy, f.Related, f.FormerIDs = viewed.Remedy, viewed.Related, []string{viewed.ID()}
				if found = append(found, f); blinds(viewed) { // one finding stands for all clauses
					r.coverage.pinned[f.ID()] = true
					delete(unreported, v.Repeats)
				}
			}
		}
	}
	return found
}
