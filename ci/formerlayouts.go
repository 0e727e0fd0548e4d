package ci

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// formerLayouts returns the layouts that the base branch had before each change of its configuration,
// newest first, as far as the clone has them. With search, a layout that only a search of the files gives counts too.
func (r *run) formerLayouts(ctx context.Context, search bool) (layouts []dir.FormerLayout) {
	file := cmp.Or(r.base, r.config).File
	if file == "" {
		return nil
	}
	target, replacedBy := linkTarget(r.scope.published, file), ""
	add := func(name string, text []byte) {
		c, err := config.Parse(name, text)
		if err != nil { // the defaults were in force
			c, err = config.Parse(name, []byte("version: 1\n"))
		}
		if err != nil || !c.HasPlaces() && !search {
			return
		}
		last, err := r.scope.repo.Resolve(ctx, replacedBy+"^")
		if err != nil {
			return
		}
		if !c.HasPlaces() {
			if files, err := git.ReadFiles(r.scope.repo, last); err == nil {
				_ = c.Fill(files)
			}
		}
		layouts = append(layouts, dir.FormerLayout{Layout: layoutOf(c), Last: last, ReplacedBy: replacedBy})
	}
	for tip, name := r.scope.tip, target; name != ""; {
		revisions := git.KnownRevisions(ctx, r.scope.repo, tip, name)
		for _, at := range slices.Backward(revisions) {
			if at.Path != target {
				file = at.Path
			}
			if replacedBy != "" {
				text, _ := r.scope.repo.Blob(at.Blob)
				add(file, text)
			}
			replacedBy = at.Commit
		}
		if len(revisions) == 0 {
			break
		}
		tip, name = r.replacedConfig(ctx, revisions[0])
	}
	if replacedBy != "" {
		add(file, nil)
	}
	return layouts
}

// replacedConfig returns the configuration that the first commit of another deleted, and its last commit.
// Git does not take a short file that changes as it moves for renamed.
func (r *run) replacedConfig(ctx context.Context, first git.Revision) (commit, file string) {
	removals, _ := git.Removals(ctx, r.scope.repo, first.Commit, first.Commit+"^", []string{first.Path})
	for _, removal := range removals {
		if i := slices.IndexFunc(removal.Deleted, func(name string) bool { return path.Base(name) == path.Base(first.Path) }); i >= 0 {
			return removal.Parent, removal.Deleted[i]
		}
	}
	return "", ""
}
