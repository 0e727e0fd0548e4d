package servicecheck

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts/verdict"
)

// limitRollout ends the rollout period for the failures that the base branch does not
// have, and that no fix reveals: the period is for old debt only.
func (c checker) limitRollout(ctx context.Context) error {
	if !c.Change.HasBase() || len(c.Change.Paths) == 0 {
		return nil
	}
	isNew := map[*verdict.Verdict]bool{}
	c.out.Revealed = func(ctx context.Context) ([]evctl.Finding, error) { return c.revealedErrors(ctx, isNew) }
	fresh, fixes, err := c.freshFailures(ctx, func(v *verdict.Verdict) bool { return v.Due != "" })
	for _, v := range fresh {
		if fixed, isDebt := fixes[v]; isDebt {
			v.Message += "; existing debt that the fix of " + fixed.Clause + " brings into view"
			continue
		}
		v.Severity, v.Due = evctl.Error, ""
		v.Message += "; the rollout period does not cover a new failure"
		isNew[v] = true
	}
	return err
}

// revealedErrors implements check.Result.Revealed. It leaves out the failures that are known to be new.
func (c checker) revealedErrors(ctx context.Context, isNew map[*verdict.Verdict]bool) (found []evctl.Finding, _ error) {
	hasNoTime := func(v *verdict.Verdict) bool { return v.Outcome == verdict.Fail && v.Due == "" && !isNew[v] }
	fresh, fixes, err := c.freshFailures(ctx, hasNoTime)
	for _, v := range fresh {
		if fixed, isDebt := fixes[v]; isDebt {
			f, _ := v.Finding()
			f.Position = fixed.Position
			found = append(found, f)
		}
	}
	return found, err
}

// freshFailures returns the selected failures that the base branch does not report and, for those
// that a fix brings into view, the failure that was fixed.
func (c checker) freshFailures(ctx context.Context, selects func(*verdict.Verdict) bool) (fresh []*verdict.Verdict, fixes map[*verdict.Verdict]verdict.Verdict, _ error) {
	var verdicts []*verdict.Verdict
	var open []evctl.Finding
	for _, service := range c.out.Services {
		for i := range service.Verdicts {
			v := &service.Verdicts[i]
			if f, ok := v.Finding(); ok && selects(v) {
				verdicts = append(verdicts, v)
				open = append(open, f)
			}
		}
	}
	if len(open) == 0 {
		return nil, nil, nil
	}
	added, err := c.addedContracts()
	if err != nil {
		return nil, nil, err
	}
	old, err := c.out.BaseFindings(ctx, open, added...)
	if err != nil {
		return nil, nil, fmt.Errorf("check the base branch for failures that the rollout period covers: %w", err)
	}
	debt := finding.NewIndex(byOperation(finding.Filter(old, finding.IsFailure)))
	for i, v := range verdicts {
		if _, has := debt.Take(open[i]); !has {
			fresh = append(fresh, v)
		}
	}
	before, err := c.out.BaseServices(ctx, open, added...)
	return fresh, c.revealed(before, old, fresh), err
}

// byOperation repeats a finding that several operations share for each of them, as the verdicts do.
func byOperation(found []evctl.Finding) (all []evctl.Finding) {
	for _, f := range found {
		all = append(all, f)
		for _, operation := range f.SharedBy {
			if operation != f.Path {
				other := f
				other.Path = operation
				all = append(all, other)
			}
		}
	}
	return all
}

// addedContracts returns the first contracts of services and the organization's files that the change adds.
func (c checker) addedContracts() (files []string, _ error) {
	before, _, err := c.Policy.ChangedContracts(c.Change, c.Change.Base.Files)
	if err != nil {
		return nil, err
	}
	after, _, err := c.Policy.ChangedContracts(c.Change, c.Change.Head.Files)
	if err != nil {
		return nil, err
	}
	for _, contract := range after {
		if policy.Counterpart(contract, before) == nil {
			files = append(files, contract.File)
		}
	}
	if topics := c.Policy.Config.Org.Topics; c.Change.Paths[topics] && !change.Exists(c.Change.Base.Files, topics) {
		files = append(files, topics)
	}
	return files, nil
}
