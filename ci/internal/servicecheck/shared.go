package servicecheck

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/match"
)

// separateNewSharers marks the verdicts of the operations that newly share a faulty parameter or response.
// Only equal verdicts merge into one finding, so neither inheritance nor the baseline covers the marked ones.
// Verdicts with a due date are left to limitRollout.
func (c checker) separateNewSharers(ctx context.Context, result contracts.Result) error {
	shared := finding.Filter(result.Findings(), func(f evctl.Finding) bool { return len(f.SharedBy) > 0 })
	if len(shared) == 0 || !c.Change.HasBase() || len(c.Change.Paths) == 0 {
		return nil
	}
	added, err := c.addedContracts()
	if err != nil {
		return err
	}
	old, err := c.out.BaseFindings(ctx, shared, added...)
	if err != nil {
		return fmt.Errorf("check the base branch for the operations that share a finding: %w", err)
	}
	sharers, debt := match.NewIndex(finding.ByOperation(shared)), match.NewIndex(finding.ByOperation(old))
	for _, service := range result.Services {
		for i, v := range service.Verdicts {
			f, ok := v.Finding()
			if !ok || v.Due != "" || !sharers.Mentions(f) {
				continue
			}
			if _, onBase := debt.Take(f); !onBase {
				service.Verdicts[i].New = true
				service.Verdicts[i].Message += "; new in this change"
			}
		}
	}
	return nil
}
