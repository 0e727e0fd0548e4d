package decide

import (
	"context"
	"io/fs"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/git"
)

// branchPoint returns the commit at which the current branch left the base branch.
// It is empty on the base branch, and where git does not tell.
func branchPoint(ctx context.Context, cfg *config.Config) string {
	repo, err := git.Open(ctx, cfg.Root)
	if err != nil {
		return ""
	}
	defer repo.Close()
	base, err := repo.BaseRef(ctx)
	if err != nil || base.OnIt {
		return ""
	}
	commit, _ := repo.MergeBase(ctx, base.Commit) // empty without a common history
	return commit
}

// baseConfig returns the base branch's configuration, or the defaults if that cannot be read.
// On the base branch and outside git, it returns cfg.
func baseConfig(ctx context.Context, cfg *config.Config) *config.Config {
	repo, err := git.Open(ctx, cfg.Root)
	if err != nil {
		return cfg
	}
	defer repo.Close()
	base, err := repo.BaseRef(ctx)
	if base.OnIt || !fs.ValidPath(cfg.File) {
		return cfg
	}
	if err == nil {
		cfg, err = configAt(ctx, repo, base.Commit, cfg.File)
	}
	if err != nil {
		return config.Default()
	}
	return cfg
}

func configAt(ctx context.Context, repo *git.Repo, commit, file string) (*config.Config, error) {
	tree, err := repo.Tree(ctx, commit)
	if err != nil {
		return nil, err
	}
	text, err := fs.ReadFile(tree, file)
	if err != nil {
		return nil, err
	}
	return config.Parse(file, text)
}
