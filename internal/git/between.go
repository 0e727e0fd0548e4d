package git

import "context"

// Between returns the files in which one commit differs from another, with renames.
func Between(ctx context.Context, r *Repo, from, to string) ([]Change, error) {
	earlier, err := r.Resolve(ctx, from)
	if err != nil {
		return nil, err
	}
	later, err := r.Resolve(ctx, to)
	if err != nil {
		return nil, err
	}
	return Step{Commit: later, Parent: earlier}.Changes(ctx, r)
}

// Precedes reports whether a commit is known to be an ancestor of another one.
func Precedes(ctx context.Context, r *Repo, commit, later string) bool {
	if commit == later {
		return false
	}
	if first, second, ok := r.positionsOnOneLine(commit, later); ok {
		return first < second
	}
	return r.contains(ctx, later, commit)
}

// positionsOnOneLine looks for two commits in the histories that have been read.
func (r *Repo) positionsOnOneLine(a, b string) (first, second int, ok bool) {
	r.logMu.Lock()
	defer r.logMu.Unlock()
	for _, known := range r.logs {
		if known.positions[a] > 0 && known.positions[b] > 0 {
			return known.positions[a], known.positions[b], true
		}
	}
	return 0, 0, false
}
