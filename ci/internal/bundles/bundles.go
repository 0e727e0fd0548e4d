// Package bundles finds the committed files of evctl bundle whose schemas are stale. It reads
// the work tree as that command does, so that the command always settles the finding.
package bundles

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/validate"
)

// Check adds a finding for each bundle that the change leaves stale, and a note for any other stale bundle.
func Check(ctx context.Context, out *check.Result) {
	c := checker{Input: out.Input, out: out}
	if !c.inScope() || len(c.Policy.Config.Upstream) == 0 && !c.HasLocal(ctx) {
		return
	}
	c.catalog, _ = c.Catalog(ctx, c.Policy.Config, c.Registries.Head) // the check of schemas reports an error
	c.base = c.branchBase(ctx)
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
	out     *check.Result
	base    string // the result of branchBase
	catalog *sources.Catalog
}

func (c checker) inScope() bool {
	isWanted := c.Scope.Has(check.Schemas) && c.Scope.Rules.Rule(rules.BundleStale.ID)
	isWorkTree := c.Change.Repo != nil && !c.Change.Repo.IsBare() && !c.Change.Staged && c.Change.Head.Commit == ""
	if !isWanted || !isWorkTree {
		return false
	}
	return c.Scope.All || len(c.Registries.Touched) > 0 || c.Policy.UpdatesUpstream(c.Change) || c.editsTypes() || c.Change.Touches(c.isListed)
}

// isConfigured reports whether the configuration has the key bundles.
func (c checker) isConfigured() bool { return c.Policy.Config.Bundles != nil }

func (c checker) check(ctx context.Context, file string, bundle *envelope.Files) error {
	stale, err := validate.StaleVersions(ctx, c.Policy.Config, c.base, bundle)
	if err != nil {
		return err
	}
	rebased := stale
	if c.base != "" {
		if rebased, err = validate.StaleVersions(ctx, c.Policy.Config, c.Change.BranchTip(ctx), bundle); err != nil {
			return err
		}
	}
	c.out.Families.Saw("envelope", "bundles", 1)
	options, want := bundle.Options(), c.catalog.TypeSettings
	lacksTypes := c.editsTypes() && (!maps.Equal(options.EventTypes, want.Types) || options.MatchEventTypes != want.Match)
	isFresh := len(stale) == 0 || len(rebased) == 0 && !c.isConfigured() // older setups count each commit
	switch {
	case lacksTypes:
		c.reportStale(c.staleFinding(file, []validate.StaleVersion{{Message: "event-types or match-event-types has changed"}}), true)
	case !isFresh:
		f := c.staleFinding(file, stale)
		if len(rebased) == 0 { // two lasting branches number their versions differently, so no bundle fits both
			f.Remedy += "; if this branch lasts, as develop does, remove the bundle from git and write it in your build"
		}
		c.reportStale(f, c.Change.Paths[file] || c.Policy.UpdatesUpstream(c.Change) || c.touchesAny(stale))
	case c.touchesAny(stale) || c.touchesAny(rebased):
		c.report(validate.NumberingFinding(c.Policy.Config, file, c.base))
	case slices.ContainsFunc(c.Registries.Touched, func(subject string) bool { return c.lacksRetirement(ctx, bundle, subject) }):
		f := c.staleFinding(file, []validate.StaleVersion{{Message: "the retired versions have changed"}})
		f.Severity, f.Message = evctl.Warning, f.Message+"; write the bundle again" // no error, since 0.6 stored none
		c.report(f)
	}
	return nil
}

// lacksRetirement reports whether the bundle and the change disagree on a subject's retired versions.
func (c checker) lacksRetirement(ctx context.Context, bundle *envelope.Files, subject string) bool {
	versions, _ := c.Registries.Head.Versions(ctx, subject) // the check of schemas reports an error
	return slices.ContainsFunc(versions, func(v *evctl.Schema) bool {
		stored, err := bundle.Get(ctx, evctl.SchemaRef{Subject: subject, Version: v.Version})
		return err == nil && stored.Retired != v.Retired
	})
}

// editsTypes reports whether the change edits a key that joins event types with subjects.
func (c checker) editsTypes() bool {
	base, own := c.Policy.Base, c.Policy.Config
	return c.Policy.ConfigChanged && base != nil && (!maps.Equal(base.EventTypes, own.EventTypes) || base.MatchEventTypes != own.MatchEventTypes)
}

func (c checker) touchesAny(stale []validate.StaleVersion) bool {
	isTouched := func(v validate.StaleVersion) bool { return slices.Contains(c.Registries.Touched, v.Subject) }
	return slices.ContainsFunc(stale, isTouched)
}

// branchBase returns the ref that the change will be merged into, or "" on the base branch.
func (c checker) branchBase(ctx context.Context) string {
	base, err := c.Change.Repo.BaseRef(ctx)
	if err == nil && base.OnIt {
		return ""
	}
	return c.Change.Ref
}

// fails reports whether a fault is a finding. Without the key bundles the base branch never
// fails, since an upgrade of evctl must not turn it red.
func (c checker) fails(byChange bool) bool {
	if !c.isConfigured() {
		return byChange && c.base != ""
	}
	return byChange || c.Scope.All && !c.Scope.New
}

func (c checker) staleFinding(file string, stale []validate.StaleVersion) evctl.Finding {
	f := validate.StaleFinding(c.Policy.Config, file, c.base, stale)
	if c.base != "" && c.isBehind(file) {
		f.Remedy = "merge " + c.base + " into this branch; then " + f.Remedy
	}
	return f
}

func (c checker) reportStale(f evctl.Finding, byChange bool) {
	if c.fails(byChange) {
		c.report(f)
	} else {
		c.note(f.Position.File+": "+f.Message+"; "+f.Remedy, byChange)
	}
}

// reportUnchecked fails a change that edits the file, and is a note otherwise.
func (c checker) reportUnchecked(file string, cause error) {
	f := rules.BundleStale.At(evctl.Position{File: file}, "the bundle was not checked: %v", cause)
	f.Key = file
	if isEdited := c.Change.Paths[file]; isEdited && c.fails(isEdited) {
		c.out.Families.Saw("envelope", "bundles", 1)
		c.report(f)
	} else {
		c.out.Notef("%s: %s", file, f.Message)
	}
}

// note leaves what an earlier change has caused to -v, and to the check of everything.
func (c checker) note(text string, byChange bool) {
	if byChange || c.Scope.All {
		c.out.Notef("%s", text)
	} else {
		c.out.NoteBackground(text)
	}
}

func (c checker) report(f evctl.Finding) {
	c.out.Introduced[f.ID()] = true
	c.out.Findings = append(c.out.Findings, f)
}
