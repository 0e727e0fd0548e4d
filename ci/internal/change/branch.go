package change

import (
	"cmp"
	"context"

	"github.com/evctl/evctl/internal/git"
)

// BranchTip returns the branch's last commit if CI checked out a merge into the base, and "" otherwise.
func (c *Change) BranchTip(ctx context.Context) string {
	parent, err := c.Repo.Resolve(ctx, "HEAD^1")
	if err != nil || parent != c.Ancestor.Commit {
		return ""
	}
	tip, _ := c.Repo.Resolve(ctx, "HEAD^2") // empty unless HEAD is a merge
	return tip
}

// Commits returns the commits that a rebase merge would publish, oldest first.
func (c *Change) Commits(ctx context.Context) ([]git.Step, error) {
	return git.StepsBetween(ctx, c.Repo, c.Base.Commit, cmp.Or(c.BranchTip(ctx), "HEAD"))
}

// LandedOn returns the change as a nightly check sees it, once the base branch
// ends with a commit that has this parent and these edits.
func (c Change) LandedOn(parent Snapshot, edits []git.Change) *Change {
	c.Ancestor, c.Base = parent, parent
	c.Landed, c.Tip = true, &c.Head
	return c.WithEdits(edits)
}
