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
	"github.com/evctl/evctl/internal/match"
)

// limitRollout ends the rollout period for the duties that the base branch does not
// miss: the period is for old debt only.
func (c checker) limitRollout(ctx context.Context) error {
	if !c.Change.HasBase() || len(c.Change.Paths) == 0 {
		return nil
	}
	var verdicts []*verdict.Verdict
	var open []evctl.Finding
	for _, service := range c.out.Services {
		for i := range service.Verdicts {
			v := &service.Verdicts[i]
			if f, ok := v.Finding(); ok && v.Due != "" {
				verdicts = append(verdicts, v)
				open = append(open, f)
			}
		}
	}
	if len(open) == 0 {
		return nil
	}
	added, err := c.addedContracts()
	if err != nil {
		return err
	}
	old, err := c.out.BaseFindings(ctx, open, added...)
	if err != nil {
		return fmt.Errorf("check the base branch for failures that the rollout period covers: %w", err)
	}
	before, err := c.out.BaseServices(ctx, open, added...)
	if err != nil {
		return err
	}
	debt := match.NewIndex(finding.ByOperation(finding.Filter(old, match.IsFailure)))
	causes := c.codeFindings()
	for i, v := range verdicts {
		if _, has := debt.Take(open[i]); has {
			continue
		}
		base, isJudged := serviceNamed(before, v.Service)
		head, _ := serviceNamed(c.out.Services, v.Service)
		if isJudged && c.isRevealed(*v, causes[v.Repeats], old, base, head) {
			v.Message += "; existing debt, because the base branch misses this duty too"
			continue
		}
		v.Severity, v.Due, v.New = evctl.Error, "", true
		v.Message += "; the rollout period does not cover a new failure"
	}
	return nil
}

func serviceNamed(services []contracts.Service, name string) (contracts.Service, bool) {
	for _, s := range services {
		if s.Name == name {
			return s, true
		}
	}
	return contracts.Service{}, false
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
