package git

import "context"

// Clone copies a repository with its whole history into a new folder. A relative address starts at dir.
func Clone(ctx context.Context, dir, address, folder string) error {
	r := &Repo{root: dir, env: environment()}
	if _, err := r.run(ctx, "clone", "--quiet", "--", address, folder); err != nil {
		return failure("clone", err)
	}
	r.root = folder
	if _, err := r.run(ctx, "rev-parse", "--verify", "HEAD"); err != nil {
		return failure("find a commit on the default branch", err)
	}
	return nil
}
