// Package bundles finds the committed files of evctl bundle whose schemas are stale. It reads
// the work tree as that command does, so that the command always settles the finding.
package bundles

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/validate"
)

// Check adds a finding for each bundle that the change leaves stale, and a note for any other stale bundle.
func Check(ctx context.Context, out *check.Result) {
	c := checker{Input: out.Input, out: out}
	if !c.inScope() {
		return
	}
	for _, file := range c.candidates(ctx) {
		bundle, err := c.open(file)
		if err == nil && bundle != nil {
			err = c.check(ctx, file, bundle)
		}
		if err != nil {
			c.reportUnchecked(file, err)
		}
	}
}

type checker struct {
	*check.Input
	out *check.Result
}

func (c checker) inScope() bool {
	isWanted := c.Scope.Has(check.Schemas) && c.Scope.Rules.Rule(rules.BundleStale.ID)
	isWorkTree := c.Change.Repo != nil && !c.Change.Repo.IsBare() && !c.Change.Staged && c.Change.Head.Commit == ""
	if !isWanted || !isWorkTree || !policy.HasRegistry(c.Policy.Config) {
		return false
	}
	return c.Scope.All || len(c.Registries.Touched) > 0 || c.Change.Touches(c.isListed)
}

// isConfigured reports whether the configuration has the key bundles. Without the key the base
// branch never fails, since an upgrade of evctl must not turn it red.
func (c checker) isConfigured() bool { return c.Policy.Config.Bundles != nil }

func (c checker) check(ctx context.Context, file string, bundle *envelope.Files) error {
	base := c.branchBase(ctx)
	stale, err := validate.StaleVersions(ctx, c.Policy.Config, base, bundle)
	if err != nil {
		return err
	}
	if len(stale) == 0 || !c.isConfigured() && c.fitsRebase(ctx, bundle) {
		c.out.Families.Saw("envelope", "bundles", 1)
		return nil
	}
	f := validate.StaleFinding(c.Policy.Config, file, base, stale)
	if base != "" && c.isBehind(file) {
		f.Remedy = "merge " + base + " into this branch; then " + f.Remedy
	}
	mayFail := c.isConfigured() || base != ""
	if mayFail && c.answersFor(file, stale) {
		c.report(f)
	} else {
		c.out.Notef("%s: %s; %s", file, f.Message, f.Remedy)
	}
	return nil
}

// branchBase returns the ref that the change will be merged into, or "" on the base branch.
func (c checker) branchBase(ctx context.Context) string {
	base, err := c.Change.Repo.BaseRef(ctx)
	if err == nil && base.OnIt {
		return ""
	}
	return c.Change.Ref
}

// fitsRebase reports whether a bundle is fresh if each commit of the branch is published.
func (c checker) fitsRebase(ctx context.Context, bundle *envelope.Files) bool {
	stale, err := validate.StaleVersions(ctx, c.Policy.Config, "", bundle)
	return err == nil && len(stale) == 0
}

// answersFor reports whether the check covers the bundle's file or a stale subject.
func (c checker) answersFor(file string, stale []validate.StaleVersion) bool {
	isTouched := func(v validate.StaleVersion) bool { return slices.Contains(c.Registries.Touched, v.Subject) }
	coversAll := c.isConfigured() && c.Scope.All && !c.Scope.New
	return coversAll || c.Change.Paths[file] || slices.ContainsFunc(stale, isTouched)
}

// reportUnchecked fails a change that edits the file, and is a note otherwise.
func (c checker) reportUnchecked(file string, cause error) {
	f := rules.BundleStale.At(evctl.Position{File: file}, "the bundle was not checked: %v", cause)
	f.Key = file
	if c.isConfigured() && c.Change.Paths[file] {
		c.report(f)
	} else {
		c.out.Notef("%s: %s", file, f.Message)
	}
}

func (c checker) report(f evctl.Finding) {
	c.out.Families.Saw("envelope", "bundles", 1)
	c.out.Introduced[f.ID()] = true
	c.out.Findings = append(c.out.Findings, f)
}
