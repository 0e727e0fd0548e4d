package ci

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// formerLayouts returns the layouts that the base branch had before each change of its configuration,
// newest first, as far as the clone has them. With search, a layout that only a search of the files gives counts too.
func (r *run) formerLayouts(ctx context.Context, search bool) (layouts []dir.FormerLayout, _ error) {
	file := cmp.Or(r.base, r.config).File
	if file == "" {
		return nil, nil
	}
	target, replacedBy := linkTarget(r.scope.published, file), ""
	add := func(blob string) error {
		if replacedBy == "" {
			return nil
		}
		layout, err := r.layoutBefore(ctx, replacedBy, file, blob, search)
		if layout != nil {
			layouts = append(layouts, *layout)
		}
		return err
	}
	for tip, name := r.scope.tip, target; name != ""; {
		revisions, err := git.KnownRevisions(ctx, r.scope.repo, tip, name)
		if err != nil {
			return nil, err
		}
		if len(revisions) == 0 {
			break
		}
		for _, at := range slices.Backward(revisions) {
			if at.Path != target {
				file = at.Path
			}
			if err := add(at.Blob); err != nil {
				return nil, err
			}
			replacedBy = at.Commit
		}
		if tip, name, err = r.replacedConfig(ctx, revisions[0]); err != nil {
			return nil, err
		}
	}
	err := add("")
	return layouts, err
}

// layoutBefore returns the layout of a commit's parent, whose configuration is the blob, if any.
// The layout is nil if the clone has no parent, or if only a search would give it.
func (r *run) layoutBefore(ctx context.Context, commit, file, blob string, search bool) (_ *dir.FormerLayout, err error) {
	var text []byte
	if blob != "" {
		if text, err = r.scope.repo.Blob(blob); err != nil {
			return nil, err
		}
	}
	c, err := config.Parse(file, text)
	if err != nil { // the defaults were in force
		c, err = config.Parse(file, []byte("version: 1\n"))
	}
	if err != nil || !c.HasPlaces() && !search {
		return nil, err
	}
	last, err := r.scope.repo.Resolve(ctx, commit+"^")
	if err != nil {
		return nil, unlessAbsent(err)
	}
	if !c.HasPlaces() {
		files, err := git.ReadFiles(r.scope.repo, last)
		if err != nil {
			return nil, err
		}
		if err := c.Fill(files); errors.As(err, new(*fs.PathError)) { // after an ambiguous search, nothing was published
			return nil, err
		}
	}
	return &dir.FormerLayout{Layout: layoutOf(c), Last: last, ReplacedBy: commit}, nil
}

// replacedConfig returns the configuration that the first commit of another deleted, and its last commit.
// Git does not take a short file that changes as it moves for renamed.
func (r *run) replacedConfig(ctx context.Context, first git.Revision) (commit, file string, _ error) {
	removals, err := git.Removals(ctx, r.scope.repo, first.Commit, first.Commit+"^", []string{first.Path})
	for _, removal := range removals {
		if i := slices.IndexFunc(removal.Deleted, func(name string) bool { return path.Base(name) == path.Base(first.Path) }); i >= 0 {
			return removal.Parent, removal.Deleted[i], err
		}
	}
	return "", "", unlessAbsent(err)
}

// unlessAbsent drops the error that a commit has no parent in the clone.
func unlessAbsent(err error) error {
	if missing, ok := errors.AsType[*git.Error](err); ok && missing.Missing == git.Ref {
		return nil
	}
	return err
}
