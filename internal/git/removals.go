package git

import (
	"context"
	"strconv"
	"strings"
)

// A Removal is a commit that deleted files, or moved them.
type Removal struct {
	Commit, Parent string
	Deleted, Added []string // in the whole repository
}

// Removals returns the commits on the first-parent history of tip that add or delete a file
// in or at one of the paths, and delete any file, newest first. since is as for FirstParentHistory.
func Removals(ctx context.Context, r *Repo, tip, since string, paths []string) (removals []Removal, err error) {
	if since != "" {
		if since, err = r.Resolve(ctx, since); err != nil {
			return nil, err
		}
	}
	cmd := r.command(ctx, append(logArgs(tip, since), "--full-diff", "--diff-filter=AD", "--stdin")...)
	cmd.Stdin = strings.NewReader("--\n" + strings.Join(paths, "\n") + "\n")
	out, err := cmd.Output()
	if err != nil {
		return nil, failure("look for deleted files", err)
	}
	steps, err := parseLog(out)
	var next Removal
	for i, s := range steps {
		if s.Path = unquoted(s.Path); s.status == 'D' {
			next.Deleted = append(next.Deleted, s.Path)
		} else {
			next.Added = append(next.Added, s.Path)
		}
		if i == len(steps)-1 || steps[i+1].Commit != s.Commit {
			if next.Commit, next.Parent = s.Commit, s.parent; len(next.Deleted) > 0 {
				removals = append(removals, next)
			}
			next = Removal{}
		}
	}
	return removals, err
}

// unquoted returns a path that git printed.
func unquoted(path string) string {
	if plain, err := strconv.Unquote(path); err == nil && path[0] == '"' {
		return plain
	}
	return path
}

// Positions numbers the commits on the first-parent history of tip from 1, oldest first.
func Positions(ctx context.Context, r *Repo, tip string) (map[string]int, error) {
	commits, err := r.firstParents(ctx, tip, "")
	positions := make(map[string]int, len(commits))
	for i, commit := range commits {
		positions[commit] = i + 1
	}
	return positions, err
}
