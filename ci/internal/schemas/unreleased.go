package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/registries"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// unreleased returns the removals and edits of released versions that are merged, and that
// no release has yet. They count in a check of everything, and for the subjects of new
// accepted breaks. own are the findings of the change, which it never inherits from these.
func (r ruleChecker) unreleased(ctx context.Context, own []evctl.Finding) ([]evctl.Finding, error) {
	wanted := r.Scope.Unreleased || len(r.Policy.Accepted.Subjects) > 0
	if !wanted || !r.Policy.ByTag() || !r.Change.HasBase() {
		return nil, nil
	}
	releases, err := git.ReadReleases(ctx, r.Change.Repo, r.Policy.Config.Published.Tags, r.Change.Base.Commit)
	if err != nil || releases.Latest == "" {
		return nil, err
	}
	latest := releases.Commits[len(releases.Commits)-1]
	whole, err := registries.SinceRelease(ctx, *r.Input, latest)
	if err != nil {
		return nil, err
	}
	moved, err := findMovedTypes(ctx, whole)
	if err != nil {
		return nil, err
	}
	found, err := ruleChecker{Input: whole, moved: moved}.forbiddenEdits(ctx)
	if err != nil {
		return nil, err
	}
	isOwn := map[string]bool{}
	for _, f := range own {
		if accepted.CanCover(f.Rule) {
			isOwn[f.ID()], r.out.Introduced[f.ID()] = true, true
		}
	}
	found = slices.DeleteFunc(found, func(f evctl.Finding) bool {
		inScope := r.Scope.Unreleased || slices.Contains(r.Policy.Accepted.Subjects, f.Subject)
		if !inScope || !accepted.CanCover(f.Rule) || isOwn[f.ID()] {
			return true
		}
		return whole.Change.Paths[f.Position.File] && r.neverHad(ctx, latest, f.Position.File)
	})
	for i, f := range found {
		compared := []evctl.Source{whole.Registries.Published, r.Registries.Head}
		if f.Rule == registryrules.VersionRemoved.ID { // the merge may have given its number to another file
			compared = []evctl.Source{whole.Registries.Ancestor}
		}
		if err := r.digestEdits(ctx, found[i:i+1], compared...); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// neverHad reports whether a file differs from a release only because the release was made on
// another branch: neither the base branch nor the change has touched the file since they parted.
func (r ruleChecker) neverHad(ctx context.Context, release, file string) bool {
	commits, err := git.Touching(ctx, r.Change.Repo, r.Change.Base.Commit, release, []string{file})
	return err == nil && len(commits) == 0 && !r.Change.Proposed().Paths[file]
}
