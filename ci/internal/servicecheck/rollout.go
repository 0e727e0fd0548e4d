package servicecheck

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
)

// limitRollout ends the rollout period for the failures that the base branch does not
// have: the period is for old debt only.
func (c checker) limitRollout(ctx context.Context, result contracts.Result) error {
	if !c.Change.HasBase() || len(c.Change.Paths) == 0 {
		return nil
	}
	var verdicts []*verdict.Verdict
	var postponed []evctl.Finding
	for _, service := range result.Services {
		for i := range service.Verdicts {
			if v := &service.Verdicts[i]; v.Due != "" {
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
	if err != nil {
		return fmt.Errorf("check the base branch for failures that the rollout period covers: %w", err)
	}
	debt := finding.NewIndex(byOperation(finding.Filter(old, finding.IsFailure)))
	for i, v := range verdicts {
		if _, has := debt.Take(postponed[i]); !has {
			v.Severity, v.Due = evctl.Error, ""
			v.Message += "; the rollout period does not cover a new failure"
		}
	}
	return nil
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
