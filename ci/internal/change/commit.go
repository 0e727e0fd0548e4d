package change

import (
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl/internal/git"
)

// NextCommit returns the change with only those edits that the next commit has a part in. The
// base stays, because the branch's earlier commits are not published. If nothing is staged, as
// under pre-commit run --all-files, NextCommit returns c.
func (c *Change) NextCommit(ctx context.Context) (*Change, error) {
	if !c.HasBase() {
		return c, nil
	}
	head, err := c.Repo.Head(ctx)
	if err != nil || head == c.Ancestor.Commit {
		return c, err
	}
	staged, err := c.Repo.Changed(ctx, head, true)
	if err != nil || len(staged) == 0 {
		return c, err
	}
	for _, side := range git.MergeSides(ctx, c.Repo, head) { // a resolution that discards an edit stages nothing
		merged, err := side.Changes(ctx, c.Repo)
		if err != nil {
			return nil, err
		}
		staged = append(staged, merged...)
	}
	touched := c.WithEdits(staged).Paths
	for from, to := range c.baseMoves {
		touched[to] = touched[from]
	}
	edits := slices.DeleteFunc(slices.Clone(c.Edits), func(e git.Change) bool { return !touched[e.Path] && !touched[e.Old] })
	commit := c.WithEdits(edits)
	commit.Moves = c.Moves
	return commit, nil
}

// findAvailableBase is findBase for a clone that may be incomplete. The base is the first that
// the clone can compare with: the tip of the base branch, the merge-base, or HEAD.
func (c *Change) findAvailableBase(ctx context.Context, o Options) error {
	err := c.findBase(ctx, o)
	lacking, _ := errors.AsType[*git.Error](err)
	if lacking != nil && (lacking.Missing == git.Ancestor || lacking.Missing == git.Commits) {
		return c.useOwnHistory(ctx)
	}
	lacksBranch := lacking != nil && lacking.Missing == git.BaseBranch
	lacksHistory := lacking != nil && lacking.Missing == git.FullHistory && c.Repo.IsShallow()
	isCutOff := lacksBranch || lacksHistory
	if !isCutOff && (err != nil || !c.HasBase()) {
		return err
	}
	head, err := c.Repo.Head(ctx)
	if err != nil {
		return err
	}
	switch {
	case isCutOff || !git.CanCompare(ctx, c.Repo, git.Step{Commit: head, Parent: c.Ancestor.Commit}):
		c.replaceBase("HEAD", head)
	case !git.CanCompare(ctx, c.Repo, git.Step{Commit: c.Base.Commit, Parent: c.Ancestor.Commit}):
		c.replaceBase("the merge-base", c.Ancestor.Commit)
	}
	return nil
}

// useOwnHistory makes a branch that shares no commit with the base branch its own base.
func (c *Change) useOwnHistory(ctx context.Context) error {
	head, err := c.Repo.Head(ctx)
	c.Ref, c.Base.Commit, c.Ancestor.Commit = "HEAD", head, head
	if lacking, ok := errors.AsType[*git.Error](err); ok && lacking.Missing == git.Commits {
		return nil // nothing is published before the first commit
	}
	return err
}

func (c *Change) replaceBase(ref, commit string) {
	c.Ref = ref
	c.Base.Commit = commit
	c.Ancestor.Commit = commit
	c.BaseReplaced = true
}
