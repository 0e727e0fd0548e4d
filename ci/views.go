package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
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

// unreportedBreaks returns the comparison of the change's schemas for REG-001, if --only
// selects that rule and leaves compat out. Else it returns nil.
func (r *run) unreportedBreaks(ctx context.Context, s *sides) func() ([]evctl.Finding, error) {
	if s.old || r.underBase || !r.selected.rule("rfc/reg-001") || r.selected.family("compat") || slices.Contains(r.selected.skip, "compat") {
		return nil
	}
	return func() ([]evctl.Finding, error) {
		o := r.options
		o.Only = []string{"compat"}
		out, err := Run(ctx, o)
		return slices.DeleteFunc(out.Findings, func(f evctl.Finding) bool { return familyOf(f) != "compat" }), err
	}
}

// unreportedViews returns a finding for each fact that a selected RFC rule leaves to a rule of
// another family, which --only leaves out. The finding has that rule's baseline entry, and lint's severity.
func (r *run) unreportedViews(result contracts.Result) (found []evctl.Finding) {
	asked, err := newSelection(r.options, Rules()) // the base branch is checked with another selection
	if err != nil || len(asked.only) == 0 {
		return nil
	}
	named, unreported := selection{only: slices.Concat(asked.only, asked.skip)}, map[string]evctl.Finding{}
	if r.analysed != nil {
		for _, f := range r.analysed.Findings {
			unreported[f.ID()] = f
		}
	}
	for _, s := range result.Services {
		for _, v := range s.Verdicts {
			if v.Views == "" || named.rule(v.Views) || !asked.rule(v.Rule) || v.Outcome == verdict.Waived {
				continue
			}
			viewed, isCode := unreported[v.Repeats]
			switch family := (evctl.Rule{ID: v.Views}).Family(); {
			case isCode:
				v.Due, v.Severity = "", r.severity(viewed)
			case family == "lint" || family == "rfc" || family == "exception" || v.Outcome != verdict.Fail:
				continue
			}
			v.Views = ""
			if f, ok := v.Finding(); ok {
				f.Remedy, f.Related, f.FormerIDs = viewed.Remedy, viewed.Related, []string{v.Repeats}
				if found = append(found, f); blinds(viewed) { // one finding stands for all clauses
					found[len(found)-1].Message += "; --skip lint leaves the Go code out"
					r.coverage.pinned[f.ID()] = true
					delete(unreported, v.Repeats)
				}
			}
		}
	}
	return found
}
