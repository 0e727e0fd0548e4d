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
			default:
				v.Overdue = "" // a merged break never falls due
			}
			v.Views = ""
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

// dateCodeFindings gives each lint finding the due date of the failed clause that the finding stands for.
func (c checker) dateCodeFindings() {
	failed := map[string]verdict.Verdict{}
	for _, s := range c.out.Services {
		for _, v := range s.Verdicts {
			isEnforced := c.Scope.Rules.Rule(v.Rule) && c.Policy.Config.Severity(v.Rule, evctl.Error) == evctl.Error
			if isEnforced && v.Views != "" && (v.Due != "" || v.Overdue != "") {
				failed[v.Repeats] = v
			}
		}
	}
	for i, f := range c.out.Findings {
		if finding.Family(f) != "lint" {
			continue
		}
		v := failed[f.ID()]
		c.out.Findings[i].Due, c.out.Findings[i].Overdue = v.Due, v.Overdue
		if v.Overdue != "" {
			c.out.Findings[i].Severity = evctl.Error
		}
	}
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
