// Package stricter holds a change to the stricter of its own policy and the base branch's.
//
// A change that edits the policy is checked under both, and what either check finds counts. So
// the stricter policy decides, also where two values have no order. A service whose contract the
// change deletes or weakens is checked under the base branch's contract too.
//
// For that check, inputs that the change moves are followed, and inputs that it deletes are read
// from the base branch. The declaration of a new operation applies at once.
package stricter

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/engine"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/waive"
	"github.com/evctl/evctl/internal/git"
)

// CheckUnderBase checks a change again under the base branch's policy. own is the result under the
// change's policy. The findings are graded, and none is inherited. The result is nil if the change
// leaves the policy alone.
func CheckUnderBase(ctx context.Context, e *engine.Engine, own *check.Result) (*check.Result, error) {
	in := own.Input
	allCode := !in.Scope.Has(check.Schemas) && in.Scope.All && !in.Scope.New && !in.Change.Staged // is compared with no base
	if allCode || !in.Change.HasBase() || !in.Policy.IsEditedBy(in.Change) {
		return nil, nil
	}
	base, err := checkUnderConfig(ctx, e, own)
	if err != nil {
		return nil, fmt.Errorf("check under the base branch's configuration: %w", err)
	}
	if err := checkUnderContracts(ctx, e, own, base); err != nil {
		return nil, fmt.Errorf("check under the base branch's contracts: %w", err)
	}
	return base, nil
}

func checkUnderConfig(ctx context.Context, e *engine.Engine, own *check.Result) (*check.Result, error) {
	in := own.Input
	scope := check.Scope{
		Parts:      in.Scope.Parts &^ (check.Paths | check.OtherCode | check.Consumers),
		Rules:      in.Scope.Rules,
		Requested:  in.Scope.Requested,
		AfterMerge: in.Scope.AfterMerge,
		Code:       check.Code{Unread: own.Code.Unread},
	}
	if !in.Policy.ConfigChanged {
		scope.Rules.Skip = slices.Concat(scope.Rules.Skip, []string{"envelope", "lint", "rfc", "contract"})
	}
	p := in.Policy.OfBase(in.Change).WithConfig(func(c *config.Config) { // a larger budget is stricter, and applies at once
		c.Lint.ProofSteps = max(c.Lint.ProofSteps, in.Policy.Config.Lint.ProofSteps)
	})
	if scope.Has(check.Schemas) && replacesUnmatchedTags(ctx, in.Change, p) {
		p = p.WithConfig(func(c *config.Config) { c.Published.Tags = "" })
	}
	result, err := e.Check(ctx, in.Change, p, scope)
	if err != nil {
		return nil, err
	}
	result.Grade()
	result.Findings = slices.DeleteFunc(result.Findings, func(f evctl.Finding) bool {
		inBaseConfig := p.Base.File != "" && f.Position.File == p.Base.File // the change has its own file
		return inBaseConfig || finding.IsLoosening(f)
	})
	if err := waive.New(result).Inherit(ctx); err != nil {
		return nil, err
	}
	result.Findings = slices.DeleteFunc(result.Findings, evctl.Finding.Waived)
	return result, nil
}

// replacesUnmatchedTags reports whether the change replaces a glob of releases that matches no tag.
// Such a change is held to every commit of the base branch instead.
func replacesUnmatchedTags(ctx context.Context, c *change.Change, base *policy.Policy) bool {
	if !base.ByTag() || base.Written.Published == base.Config.Published {
		return false
	}
	lacks, ok := errors.AsType[*git.Error](git.RequireTags(ctx, c.Repo, base.Config.Published.Tags))
	return ok && lacks.Missing == git.Ref
}
