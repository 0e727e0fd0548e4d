package git

import (
	"context"
	"os"
	"path/filepath"
)

// sourceRemote holds the branches that a clone's source has fetched from its own origin.
const sourceRemote = "refs/source/origin/"

// Clone copies a repository with all branches and its whole history into a new folder, and checks out
// the default branch. A relative address starts at dir.
func Clone(ctx context.Context, dir, address, folder string) error {
	r := &Repo{root: dir, env: environment()}
	args := []string{"clone", "--quiet", "--config", "remote.origin.fetch=+refs/remotes/origin/*:" + sourceRemote + "*"}
	if branch := workTreeDefault(ctx, dir, address); branch != "" {
		args = append(args, "--branch="+branch)
	}
	if _, err := r.run(ctx, append(args, "--", address, folder)...); err != nil {
		return failure("clone", err)
	}
	r.root = folder
	if _, err := r.run(ctx, "rev-parse", "--verify", "HEAD"); err != nil {
		return failure("find a commit on the default branch", err)
	}
	return nil
}

// workTreeDefault returns the default branch if the address is a work tree, or "". Git would take
// whichever branch is checked out there.
func workTreeDefault(ctx context.Context, dir, address string) string {
	if !filepath.IsAbs(address) {
		address = filepath.Join(dir, address)
	}
	if _, err := os.Stat(filepath.Join(address, ".git")); err != nil {
		return ""
	}
	refs, _ := (&Repo{root: address, env: environment()}).branches(ctx) // the clone reports an error
	if base, ok := defaultBranch(refs, "", ""); ok && refs.commits[base.Branch] != "" {
		return base.Branch
	}
	return ""
}
