package git

import "context"

// SinceFork returns the last commit that two commits share, and the files that tip has
// changed since then. Without shared history, other takes the place of that commit.
func SinceFork(ctx context.Context, r *Repo, other, tip string) (fork string, changes []Change, err error) {
	if other, err = r.Resolve(ctx, other); err != nil {
		return "", nil, err
	}
	if fork, err = r.line(ctx, "merge-base", other, tip); err != nil {
		if fork = other; exitCode(err) != 1 {
			return "", nil, failure("find the merge-base with "+other, err)
		}
	}
	out, err := r.run(ctx, "diff-tree", "-r", "--raw", "-z", "--no-abbrev", "-M", fork, tip, "--")
	if err != nil {
		return "", nil, failure("compare with "+fork, err)
	}
	return fork, parseRaw(string(out)), nil
}
