package registries

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"reflect"
	"slices"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// Undo returns the registries for a check of the base branch's files. They share what the
// change's check has read from git and from the remote registry.
func Undo(in *check.Input, files fs.FS, subjects []string) (check.Registries, error) {
	own := in.Registries
	r := check.Registries{Layout: in.Policy.PublishedLayout(), Touched: subjects, Published: own.Published, Joined: own.Joined, Remote: own.Remote}
	if own.Head == nil {
		return r, nil
	}
	head, err := dir.Open(files, r.Layout)
	if err != nil {
		return r, err
	}
	r.Head, r.Ancestor = head, head
	if own.Published != nil {
		own.Pair().AddEarlier(head, in.Change.Moves)
		own.Pair().AddLater(head)
	}
	return r, nil
}

// SinceRelease returns an input whose change is the whole difference from a release.
func SinceRelease(ctx context.Context, in check.Input, commit string) (*check.Input, error) {
	proposed := in.Change.Proposed()
	merged, err := git.Between(ctx, proposed.Repo, commit, proposed.Base.Commit)
	if err != nil {
		return nil, err
	}
	release, err := change.At(ctx, proposed.Repo, commit)
	if err != nil {
		return nil, err
	}
	baseLayout := in.Policy.PublishedLayout()
	in.Policy = in.Policy.SinceRelease(proposed, release)
	r, layout := &in.Registries, in.Policy.PublishedLayout()
	if r.Ancestor, err = dir.Open(release.Files, layout); err != nil {
		return nil, err
	}
	if !reflect.DeepEqual(layout, baseLayout) { // the release has places that are gone
		if r.Published, err = dir.Published(ctx, proposed.Repo, proposed.Base.Commit, layout); err != nil {
			return nil, err
		}
		r.Pair().AddEarlier(r.Published, proposed.Moves)
	}
	moves := maps.Clone(proposed.Moves)
	for from, to := range git.MovesOf(merged) {
		moves[from] = cmp.Or(in.Change.Moves[to], to)
	}
	r.Pair().AddEarlier(r.Ancestor, moves)
	r.Touched = in.Scope.Subjects
	if r.Touched == nil {
		r.Touched = change.Union(r.Ancestor.Subjects(), r.Head.Subjects())
	}
	in.Change = in.Change.WithEdits(slices.Concat(merged, proposed.Edits))
	in.Change.Ancestor = release
	return &in, nil
}
