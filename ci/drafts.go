package ci

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/engine"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/validate"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/registry/rules"
)

// warnOfDrafts adds a warning for each subject that would fail the nightly check only after a rebase merge.
func (g *gate) warnOfDrafts(ctx context.Context, out *check.Result) {
	c, scope := g.change, out.Input.Scope
	isPullRequest := c.HasBase() && !c.Landed && !c.Staged && c.Head.Commit == ""
	if !isPullRequest || g.policy.ByTag() || !scope.Has(check.Schemas) || !scope.Rules.Rule(rules.BreakingDraft.ID) {
		return
	}
	breaks, err := g.breaksOfDrafts(ctx)
	if err != nil {
		out.NoteBackground("the branch's earlier commits were not compared: " + err.Error())
	}
	for _, broken := range breaks {
		f := rules.BreakingDraft.At(broken.Position, "a rebase merge would publish a draft of %s that a later commit breaks (%s); %s",
			broken.Subject, broken.Message, validate.SquashAdvice)
		f.Subject = broken.Subject
		if !out.Introduced[f.ID()] {
			out.Introduced[f.ID()] = true
			out.Findings = append(out.Findings, f)
		}
	}
}

// breaksOfDrafts returns the breaks that the nightly check finds after a rebase merge, and not after a squash.
func (g *gate) breaksOfDrafts(ctx context.Context) ([]evctl.Finding, error) {
	c := g.change
	commits, err := c.Commits(ctx)
	if err != nil || len(commits) < 2 {
		return nil, err
	}
	var edits []git.Change      // of one commit
	var draftEdits []git.Change // of all commits but the last
	var laterEdits []git.Change // of all commits after the first draft
	hasDraft := false
	for _, commit := range commits {
		draftEdits = change.Union(draftEdits, edits)
		if edits, err = commit.Changes(ctx, c.Repo); err != nil {
			return nil, err
		}
		if hasDraft {
			laterEdits = change.Union(laterEdits, edits)
		}
		hasDraft = hasDraft || c.WithEdits(edits).TouchesSchemas()
	}
	if !c.WithEdits(laterEdits).TouchesSchemas() {
		return nil, nil
	}
	parent, err := change.At(ctx, c.Repo, commits[len(commits)-1].Parent)
	if err != nil {
		return nil, err
	}
	subjects, err := g.affectedSubjects(ctx, c.LandedOn(parent, laterEdits))
	if err != nil || len(subjects) == 0 {
		return nil, err
	}
	drafted, err := g.affectedSubjects(ctx, c.LandedOn(parent, draftEdits))
	subjects = slices.DeleteFunc(subjects, func(subject string) bool { return !slices.Contains(drafted, subject) })
	if err != nil || len(subjects) == 0 {
		return nil, err
	}
	rebased, err := g.nightlyBreaks(ctx, c.LandedOn(parent, edits), subjects)
	if err != nil || len(rebased) == 0 {
		return nil, err
	}
	squashed, err := g.nightlyBreaks(ctx, c.LandedOn(c.Base, c.Edits), subjects)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(rebased, func(f evctl.Finding) bool {
		return slices.ContainsFunc(squashed, func(other evctl.Finding) bool { return other.ID() == f.ID() })
	}), nil
}

func (g *gate) affectedSubjects(ctx context.Context, c *change.Change) ([]string, error) {
	opened, err := g.offlineEngine().Open(ctx, c, policy.Fixed(c, g.policy.Config), check.Scope{Parts: check.Schemas})
	if err != nil {
		return nil, err
	}
	return opened.Input.Registries.Touched, nil
}

// nightlyBreaks returns the breaks of some subjects that fail a check of everything.
func (g *gate) nightlyBreaks(ctx context.Context, c *change.Change, subjects []string) ([]evctl.Finding, error) {
	p, err := policy.Read(ctx, c, g.options.Config, g.options.policy())
	if err != nil {
		return nil, err
	}
	night := &gate{options: Options{Config: g.options.Config}, engine: g.offlineEngine(), change: c, policy: p}
	selected := check.Selection{Only: []string{"compat", "registry"}}
	out, _, err := night.judge(ctx, check.Scope{Parts: check.Schemas, Rules: selected, All: true, Subjects: subjects})
	return finding.Filter(out.Findings, func(f evctl.Finding) bool {
		return accepted.CanCover(f.Rule) && !f.Waived() && p.Config.FailOn.Fails(f.Severity)
	}), err
}

// offerTags names published.tags in the remedy of each stop that this setting would not have.
// The offer is only advice, so an error leaves it out.
func (g *gate) offerTags(ctx context.Context, found []evctl.Finding) {
	cfg, byTag := *g.policy.Config, *g.policy
	stops := func(f evctl.Finding) bool { return f.Digest != "" && !f.Waived() && cfg.FailOn.Fails(f.Severity) }
	if g.scope.All || g.policy.ByTag() || cfg.Registry.Remote() || !slices.ContainsFunc(found, stops) {
		return
	}
	tags, _ := git.TagNames(ctx, g.change.Repo)
	if cfg.Published.Tags, byTag.Config = git.ReleaseGlob(tags), &cfg; !byTag.ByTag() {
		return
	}
	released, err := g.offlineEngine().Check(ctx, g.change, &byTag, check.Scope{Parts: check.Schemas})
	if err != nil {
		return
	}
	remaining := match.NewIndex(released.Findings)
	for i, f := range found {
		if stops(f) && !remaining.Mentions(f) {
			offer := fmt.Sprintf("no release tag has the version that this breaks; if only releases publish schemas, first merge published.tags in evctl.yaml: `published: {tags: %q}`", cfg.Published.Tags)
			found[i].Remedy = strings.TrimSpace(f.Remedy + "\n" + offer)
		}
	}
}

// offlineEngine returns an engine for checks of other commits than the change's.
func (g *gate) offlineEngine() *engine.Engine {
	tools := g.engine.Tools
	tools.Offline, tools.WholeEvents = true, false
	return engine.New(tools)
}
