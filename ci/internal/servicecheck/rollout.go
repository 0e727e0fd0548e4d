package servicecheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
)

// limitRollout ends the rollout period for the failures that the base branch does not
// have, and that no fix reveals: the period is for old debt only.
func (c checker) limitRollout(ctx context.Context, result contracts.Result) error {
	if !c.Change.HasBase() || len(c.Change.Paths) == 0 {
		return nil
	}
	var verdicts []*verdict.Verdict
	var postponed []evctl.Finding
	for _, service := range result.Services {
		for i := range service.Verdicts {
			if v := &service.Verdicts[i]; v.Due != "" || v.Overdue != "" {
				if f, ok := v.Finding(); ok {
					verdicts = append(verdicts, v)
					postponed = append(postponed, f)
				}
			}
		}
	}
	if len(postponed) == 0 {
		return nil
	}
	added, err := c.addedContracts()
	if err != nil {
		return err
	}
	old, err := c.out.BaseFindings(ctx, postponed, added...)
	hasTime := func(v *verdict.Verdict) bool { return v.Due != "" }
	if err != nil && !slices.ContainsFunc(verdicts, hasTime) {
		return ctx.Err() // overdue failures are errors already
	}
	if err != nil {
		return fmt.Errorf("check the base branch for failures that the rollout period covers: %w", err)
	}
	debt := finding.NewIndex(byOperation(finding.Filter(old, finding.IsFailure)))
	var fresh []*verdict.Verdict
	for i, v := range verdicts {
		if _, has := debt.Take(postponed[i]); !has {
			fresh = append(fresh, v)
		}
	}
	before, err := c.out.BaseServices(ctx, postponed, added...)
	if err != nil {
		return err
	}
	c.gradeFresh(fresh, c.revealed(before, result.Services, fresh))
	return nil
}

// gradeFresh makes errors of the failures that the base branch does not report, unless a fix reveals them.
func (c checker) gradeFresh(fresh []*verdict.Verdict, fixes map[*verdict.Verdict]verdict.Verdict) {
	for _, v := range fresh {
		fixed, isDebt := fixes[v]
		switch {
		case isDebt && v.Overdue != "":
			f, _ := v.Finding()
			was := evctl.Finding{Rule: fixed.Rule, Position: fixed.Position}
			c.out.Revealed[f.ID()] = append(c.out.Revealed[f.ID()], was)
		case isDebt:
			v.Message += "; existing debt that the fix of " + fixed.Clause + " brings into view"
		case v.Due != "":
			v.Severity, v.Due = evctl.Error, ""
			v.Message += "; the rollout period does not cover a new failure"
		}
	}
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
