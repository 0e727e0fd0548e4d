package renames

import (
	"cmp"
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/git"
)

// InWorkTree returns [Tracer.Trace] for a command that checks no change. The function works until
// the context ends, and is nil without exceptions or without a commit.
func InWorkTree(ctx context.Context, cfg *config.Config, filed *exceptions.File) func([]evctl.Finding) {
	if filed == nil {
		return nil
	}
	repo, err := git.Open(ctx, cfg.Root, git.Offline)
	if err != nil {
		return nil
	}
	context.AfterFunc(ctx, func() { _ = repo.Close() })
	commit, errHead := repo.Head(ctx)
	last, errTree := change.At(ctx, repo, commit)
	edits, errEdits := repo.Changed(ctx, commit, false)
	if cmp.Or(errHead, errTree, errEdits) != nil {
		return nil
	}
	uncommitted := &change.Change{Repo: repo, Ancestor: last, Head: change.Snapshot{Files: last.Files}, Edits: edits}
	t := &Tracer{Change: uncommitted, Config: cfg, Exceptions: filed}
	return func(found []evctl.Finding) { t.Trace(ctx, found) }
}
