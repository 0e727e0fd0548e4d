package ci

import (
	"context"
	"reflect"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// unreleased returns the removals and edits of released versions that are merged, and that
// no release has yet. They count in a check of everything, and for the subjects of new
// accepted breaks. own are the findings of the change, which it never inherits from these.
func (r *run) unreleased(ctx context.Context, s *sides, own []evctl.Finding) ([]evctl.Finding, error) {
	if !r.byTag() || r.scope.tip == "" || !r.options.All && len(r.accepted.subjects) == 0 {
		return nil, nil
	}
	releases, err := git.ReadReleases(ctx, r.scope.repo, r.config.Published.Tags, r.scope.tip)
	if err != nil || releases.Latest == "" {
		return nil, err
	}
	latest := releases.Commits[len(releases.Commits)-1]
	whole, released, err := r.sinceRelease(ctx, s, latest)
	if err != nil {
		return nil, err
	}
	found, err := whole.edits(ctx, released)
	if err != nil {
		return nil, err
	}
	isOwn := map[string]bool{}
	for _, f := range own {
		if accepted.CanCover(f.Rule) {
			isOwn[f.ID()], r.coverage.pinned[f.ID()] = true, true
		}
	}
	found = slices.DeleteFunc(found, func(f evctl.Finding) bool {
		return !accepted.CanCover(f.Rule) || isOwn[f.ID()] || !r.options.All && !slices.Contains(r.accepted.subjects, f.Subject) ||
			whole.scope.changed[f.Position.File] && r.neverHad(ctx, latest, f.Position.File)
	})
	for i, f := range found {
		compared := []evctl.Source{released.git, s.current}
		if f.Rule == registryrules.VersionRemoved.ID { // the merge may have given its number to another file
			compared = []evctl.Source{released.base}
		}
		if err := r.digestEdits(ctx, found[i:i+1], compared...); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// neverHad reports whether a file differs from a release only because the release was made on
// another branch: neither the base branch nor the change has touched the file since they parted.
func (r *run) neverHad(ctx context.Context, release, file string) bool {
	commits, err := git.Touching(ctx, r.scope.repo, r.scope.tip, release, []string{file})
	return err == nil && len(commits) == 0 && !r.scope.changed[file]
}

// sinceRelease returns a run and sides whose change is the whole difference from a release.
func (r *run) sinceRelease(ctx context.Context, s *sides, latest string) (*run, *sides, error) {
	changes, err := git.Between(ctx, r.scope.repo, latest, r.scope.tip)
	if err != nil {
		return nil, nil, err
	}
	tree, err := r.scope.repo.Tree(ctx, latest)
	if err != nil {
		return nil, nil, err
	}
	whole, scope, released := *r, *r.scope, *s
	whole.scope, whole.notes, scope.published = &scope, nil, git.Files{Tree: tree}
	if then := whole.baseConfig(); then != nil {
		whole.base, then.Exclude = then, r.publishedLayout().Exclude
	}
	layout := whole.publishedLayout()
	if released.base, err = dir.Open(scope.published, layout); err != nil {
		return nil, nil, err
	}
	if !reflect.DeepEqual(layout, r.publishedLayout()) { // the release has places that are gone
		if released.git, err = dir.Published(ctx, scope.repo, scope.tip, layout); err != nil {
			return nil, nil, err
		}
		released.git.Follow(s.current, r.scope.moves())
	}
	scope.setChanges(changes)
	moves, later := scope.moves(), r.scope.moves()
	for from, to := range moves {
		if next, again := later[to]; again && !s.old {
			moves[from] = next
		}
	}
	for from, to := range later {
		if _, earlier := moves[from]; !earlier {
			moves[from] = to
		}
	}
	released.base.Follow(s.current, moves)
	scope.setChanges(slices.Concat(changes, r.scope.changes))
	released.subjects = union(released.base.Subjects(), s.current.Subjects())
	if s.chosen != nil {
		released.subjects = s.chosen
	}
	released.moved, err = whole.movedTypes(ctx, &released)
	return &whole, &released, err
}
