package git

import (
	"context"
	"path/filepath"
)

// CommonDir returns the absolute git folder that all work trees of a repository share.
func CommonDir(ctx context.Context, r *Repo) (string, error) {
	dir, err := r.line(ctx, "rev-parse", "--git-common-dir")
	if err != nil {
		return "", failure("find the git folder", err)
	}
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(r.root, dir)
	}
	return dir, nil
}
