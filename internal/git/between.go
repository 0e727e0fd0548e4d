package git

import "context"

// Between returns the files in which one commit differs from another, with renames.
func Between(ctx context.Context, r *Repo, from, to string) ([]Change, error) {
	out, err := r.run(ctx, "diff-tree", "-r", "--raw", "-z", "--no-abbrev", "-M", from, to, "--")
	if err != nil {
		return nil, failure("compare with "+from, err)
	}
	return parseRaw(string(out)), nil
}

// Precedes reports whether a commit is known to be an ancestor of another one.
func Precedes(ctx context.Context, r *Repo, commit, later string) bool {
	return commit != later && r.contains(ctx, later, commit)
}
