package ci

import (
	"context"
	"fmt"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
)

// limitRollout ends the rollout period for the failures that the base branch does not
// have: the period is for old debt only.
func (r *run) limitRollout(ctx context.Context, s *sides, result contracts.Result) error {
	if s.old || r.scope.tip == "" {
		return nil
	}
	var verdicts []*verdict.Verdict
	var postponed []evctl.Finding
	for _, service := range result.Services {
		for i := range service.Verdicts {
			if v := &service.Verdicts[i]; v.Due != "" {
				if f, ok := v.Finding(); ok {
					verdicts, postponed = append(verdicts, v), append(postponed, f)
				}
			}
		}
	}
	if len(postponed) == 0 || len(r.scope.changed) == 0 {
		return nil
	}
	files, err := r.baseWithAddedContracts()
	if err != nil {
		return err
	}
	old, err := r.baseFindings(ctx, s, files, postponed)
	if err != nil {
		return fmt.Errorf("check the base branch for failures that the rollout period covers: %w", err)
	}
	debt := newFindingIndex(slices.DeleteFunc(old, func(f evctl.Finding) bool { return !isFailure(f) }))
	for i, v := range verdicts {
		if _, has := debt.take(postponed[i]); !has {
			v.Severity, v.Due = evctl.Error, ""
			v.Message += "; the rollout period does not cover a new failure"
		}
	}
	return nil
}

// baseWithAddedContracts returns the base branch's files with the first contracts of
// services and the organization's files that the change adds.
func (r *run) baseWithAddedContracts() (fs.FS, error) {
	before, _, err := r.changedContracts(r.scope.published)
	if err != nil {
		return nil, err
	}
	after, _, err := r.changedContracts(r.scope.current)
	if err != nil {
		return nil, err
	}
	files := newMerged(r.scope.published, r.scope.current)
	for _, c := range after {
		if counterpart(c, before) == nil {
			files.take(c.File)
		}
	}
	if topics := r.config.Org.Topics; r.scope.changed[topics] && !exists(r.scope.published, topics) {
		files.take(topics)
	}
	return files, nil
}

// isFailure reports whether an RFC finding is a failed clause. A risk and an inconclusive
// verdict have the same fingerprint.
func isFailure(f evctl.Finding) bool {
	return f.Outcome == string(verdict.Fail) || f.Outcome == string(verdict.Waived)
}

// startsFailing reports whether an RFC finding is a failure that was none on the base branch.
func startsFailing(was, f evctl.Finding) bool { return isFailure(f) && !isFailure(was) }
