package sources

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/git"
)

// splitRevision splits git's REVISION:PATH notation, such as HEAD~2:schemas/order.json.
// ok is false if a file with that literal name exists.
func splitRevision(workDir, name string) (revision, file string, ok bool) {
	revision, file, ok = strings.Cut(name, ":")
	if !ok || revision == "" || filepath.VolumeName(name) != "" {
		return "", "", false
	}
	if !filepath.IsAbs(name) {
		name = filepath.Join(workDir, name)
	}
	_, err := os.Stat(name)
	return revision, file, err != nil
}

// atRevision finds a file at a git revision. As in git, the
// path is relative to the repository root, or to workDir if it begins with ./ or ../.
func atRevision(ctx context.Context, cfg *config.Config, workDir, revision, name string, use func(place) error) (err error) {
	repo, err := git.Open(ctx, workDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, repo.Close()) }()
	tree, err := repo.Tree(ctx, revision)
	if err != nil {
		return usage.Wrap(err, "want REVISION:PATH, as in git show")
	}
	file, err := repositoryPath(repo.Root(), workDir, name)
	if err != nil {
		return err
	}
	if info, err := fs.Stat(tree, file); err != nil || !info.Mode().IsRegular() {
		return usage.Wrap(fmt.Errorf("read %s:%s: %w", revision, name, statError(err)), "git ls-tree -r --name-only "+revision+" lists files")
	}
	return use(place{git.Files{Tree: tree}, file, cfg})
}

// repositoryPath returns name as a slash-separated path from the repository root.
func repositoryPath(root, workDir, name string) (string, error) {
	if !strings.HasPrefix(name, "./") && !strings.HasPrefix(name, "../") {
		return path.Clean(name), nil
	}
	from, err := realPath(workDir)
	if err != nil {
		return "", err
	}
	rel, err := filepath.Rel(root, filepath.Join(from, filepath.FromSlash(name)))
	if err != nil || !filepath.IsLocal(rel) {
		return "", usage.Errorf("", "%s is outside the repository", name)
	}
	return filepath.ToSlash(rel), nil
}
