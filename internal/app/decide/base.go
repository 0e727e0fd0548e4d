package decide

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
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

// baseFindings asks a question about the latest version that git has published, and keeps the breaks.
func baseFindings(ctx context.Context, cfg *config.Config, q Question) ([]evctl.Finding, error) {
	if !sources.HasLocal(ctx, cfg) {
		return nil, nil
	}
	base, close, err := sources.OpenPublished(ctx, cfg, branchPoint(ctx, cfg))
	if _, lacksHistory := errors.AsType[*git.Error](err); lacksHistory {
		return nil, nil // every break counts as new
	}
	if err != nil {
		return nil, err
	}
	defer close()
	states, err := base.States(ctx, q.New.Subject)
	published := Schemas(slices.DeleteFunc(states, func(s dir.State) bool { return s.Retired }))
	last := len(published) - 1
	if err != nil || last < 1 {
		return nil, err
	}
	q.Old, q.New = published[:last], WithMessage(ctx, published[last], q.New.Message)
	q.Remote = nil
	answer, err := q.Ask(ctx, compat.New())
	return slices.DeleteFunc(answer.Findings, func(f evctl.Finding) bool { return !isBreak(f) }), err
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
