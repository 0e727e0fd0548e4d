package ci

import (
	"cmp"
	"context"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
)

// formerLayouts returns the layouts of the base branch's earlier configurations, newest first,
// as far as the clone has them and they can be read.
func (r *run) formerLayouts(ctx context.Context) (layouts []dir.Layout) {
	file := cmp.Or(r.base, r.config).File
	if file == "" {
		return nil
	}
	target, last := linkTarget(r.scope.published, file), r.scope.tip
	revisions, _ := r.scope.repo.FirstParentHistory(ctx, last, target, "")
	for _, at := range slices.Backward(revisions) {
		if at.Path == target {
			at.Path = file
		}
		text, _ := r.scope.repo.Blob(at.Blob)
		c, err := config.Parse(at.Path, text)
		if err == nil && !c.HasPlaces() {
			commit, _ := r.scope.repo.Resolve(ctx, last) // the last one with this configuration
			if files, err := git.ReadFiles(r.scope.repo, commit); err == nil {
				_ = c.Fill(files)
			}
		}
		if last = at.Commit + "^"; err == nil {
			layouts = append(layouts, layoutOf(c))
		}
	}
	return layouts
}
