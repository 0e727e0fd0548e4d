package sources

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
)

// ReadFile reads a file of the repository at root, from the git index if staged is
// set and from the work tree otherwise. A path outside the repository does not exist.
func ReadFile(ctx context.Context, root, file string, staged bool) ([]byte, error) {
	if !filepath.IsLocal(filepath.FromSlash(file)) {
		return nil, fmt.Errorf("%s: %w", file, fs.ErrNotExist)
	}
	if !staged {
		return confined.ReadFile(root, filepath.Join(root, filepath.FromSlash(file)))
	}
	repo, err := git.Open(ctx, root, git.Offline)
	if err != nil {
		return nil, err
	}
	defer repo.Close()
	index, err := repo.Index(ctx)
	if err != nil {
		return nil, err
	}
	return fs.ReadFile(index, file)
}

// RelativeTo returns a function that makes a path of the repository at root relative
// to workDir. A path that cannot be converted is returned unchanged.
func RelativeTo(workDir, root string) func(file string) string {
	from, err := realPath(workDir)
	if err != nil {
		return func(file string) string { return file }
	}
	return func(file string) string {
		rel, err := filepath.Rel(from, filepath.Join(root, filepath.FromSlash(file)))
		if err != nil {
			return file
		}
		return filepath.ToSlash(rel)
	}
}

// realPath returns an absolute path without symbolic links.
func realPath(dir string) (string, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(abs)
}
