package ci

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
)

// Follow returns the options under the platform group's approvers, day of adoption and calendar, if both the
// configuration and the base branch have org.follow. The result's Config is a copy with the first two,
// and with the group's limits for exceptions. [Run] and [Services] follow the group by themselves.
func Follow(ctx context.Context, o Options) (Options, error) {
	o, err := o.resolved()
	if err != nil || o.Config.Org.Follow == "" {
		return o, err
	}
	c, err := o.openChange(ctx)
	if err != nil {
		return o, publicError(err)
	}
	defer c.Repo.Close()
	p, err := policy.Read(ctx, c, o.Config, o.policy())
	if err != nil {
		return o, publicError(err)
	}
	if p.Group.Err != nil {
		return o, publicError(p.Group.Err)
	}
	o.Approvers, o.Calendar = p.Group.Approvers, p.Group.Calendar
	o.Config = new(*o.Config)
	org := &o.Config.Org
	org.Approvers = o.policy().ApproversOf(o.Config)
	org.Adopted = cmp.Or(p.Group.Adopted, org.Adopted)
	org.MaxExceptionDays, org.RequireExceptionURL = p.ExceptionRun.MaxDays, p.ExceptionRun.NeedsURL
	org.Follow = "" // the list is read
	return o, nil
}

// dependsOnGroup reports whether other approvers or dates could change the outcome of a check, after its waivers.
func dependsOnGroup(result *check.Result) bool {
	if result == nil {
		return false
	}
	p := result.Input.Policy
	judgesAll := result.Input.Scope.All && result.Input.Scope.Rules.Family("exception")
	judgesExceptions := p.Exceptions != nil && (judgesAll || result.Input.Change.Paths[p.Config.Exceptions.File])
	needsApprover := func(f evctl.Finding) bool {
		failsAnEntry := finding.Family(f) == "exception" && !finding.IsLoosening(f) && p.Config.FailOn.Fails(f.Severity)
		return f.Baseline == nil && (f.Exception != nil || f.Accepted != nil || failsAnEntry)
	}
	mayBeOverdue := func(e report.Exemption) bool { return e.Kind == report.ByModeNone && e.InChange }
	return judgesExceptions || len(p.Accepted.IsNew) > 0 ||
		slices.ContainsFunc(result.Findings, needsApprover) ||
		slices.ContainsFunc(result.Exemptions, mayBeOverdue) ||
		slices.ContainsFunc(result.Services, hasDebt)
}

// hasDebt reports whether a service misses a duty, which has a due date, or cites an exception.
func hasDebt(s contracts.Service) bool {
	return slices.ContainsFunc(s.Verdicts, func(v verdict.Verdict) bool {
		citesException := v.Outcome == verdict.Pass && strings.HasPrefix(v.Clause, "EXC-")
		return v.Outcome == verdict.Fail || v.Outcome == verdict.Waived || citesException
	})
}
