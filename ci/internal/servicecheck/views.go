package servicecheck

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/match"
)

// unreportedViews returns a finding for each fact that a selected RFC rule leaves to a rule of
// another family, which --only leaves out. The finding has that rule's baseline entry, and lint's severity.
func (c checker) unreportedViews(ctx context.Context, result contracts.Result) (found []evctl.Finding) {
	asked := c.Scope.Requested
	if len(asked.Only) == 0 {
		return nil
	}
	named := check.Selection{Only: slices.Concat(asked.Only, asked.Skip)}
	unreported := c.codeFindings()
	for _, s := range result.Services {
		for _, v := range s.Verdicts {
			if v.Views == "" || named.Rule(v.Views) || !asked.Rule(v.Rule) || v.Outcome == verdict.Waived {
				continue
			}
			viewed, ofCode := unreported[v.Repeats]
			switch family := (evctl.Rule{ID: v.Views}).Family(); {
			case ofCode:
				v.Due, v.Severity = "", c.Policy.Severity(viewed)
			case family == "lint" || family == "rfc" || family == "exception" || v.Outcome != verdict.Fail:
				continue
			}
			v.Views, v.Overdue = "", ""
			if f, ok := v.Finding(); ok {
				f.Remedy = viewed.Remedy
				f.Related = viewed.Related
				traced := []evctl.Finding{viewed}
				c.out.Renames.Trace(ctx, traced)
				f.FormerIDs = append(match.Names(traced[0]), v.Repeats)
				found = append(found, f)
				if finding.BlocksAnalysis(viewed) { // one finding stands for all clauses
					found[len(found)-1].Message += "; --skip lint leaves the Go code out"
					c.out.Introduced[f.ID()] = true
					delete(unreported, v.Repeats)
				}
			}
		}
	}
	return found
}

// codeFindings returns the lint findings that verdicts may restate, by fingerprint.
func (c checker) codeFindings() map[string]evctl.Finding {
	byID := map[string]evctl.Finding{}
	if code := gocode.ForServices(c.out); code != nil {
		for _, f := range code.Findings {
			byID[f.ID()] = f
		}
	}
	return byID
}
