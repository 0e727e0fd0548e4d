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

// analyseForServices analyses the code of the services that lint has not analysed, and reports whether
// there is a new result. Lint's findings are not reported. If lint is selected, the change does not touch
// that code, and so does not answer for an analysis that fails.
func (r *run) analyseForServices(ctx context.Context, s *sides, judged []contracts.Service) (bool, error) {
	extends := r.analysed != nil && len(r.unread) > 0 && !s.old
	if len(judged) == 0 || !extends && !r.analysesForServices(s) {
		return false, nil
	}
	modules, err := r.modules(s)
	if err != nil || len(modules) == 0 {
		return false, err
	}
	var unread []string
	if !s.all {
		if unread, err = r.unaffected(ctx, s, modules, modulesOf(judged, s.files, modules)); err != nil {
			return false, err
		}
	}
	if extends {
		if unread = slices.DeleteFunc(unread, func(module string) bool { return !slices.Contains(r.unread, module) }); len(unread) == len(r.unread) {
			return false, nil
		}
	}
	r.unread = unread
	a := &analysis{}
	if err := r.analyse(ctx, s, modules, a); err != nil || a.packages == 0 && r.selected.family("lint") {
		return false, err
	}
	r.analysed = a.forServices()
	return true, nil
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
				f.Remedy, f.Related, f.FormerIDs = viewed.Remedy, viewed.Related, append([]string{v.Repeats, viewed.Site}, viewed.FormerIDs...)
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
