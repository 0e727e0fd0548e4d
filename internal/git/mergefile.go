package git

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// MergeText returns git's three-way merge of a text file, or nil if it has conflicts.
func MergeText(ctx context.Context, r *Repo, ours, ancestor, theirs []byte) ([]byte, error) {
	folder, err := os.MkdirTemp("", "evctl-merge")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder)
	args := []string{"merge-file", "--stdout", "--quiet"}
	for i, text := range [][]byte{ours, ancestor, theirs} {
		file := filepath.Join(folder, strconv.Itoa(i))
		if err := os.WriteFile(file, text, 0o600); err != nil {
			return nil, err
		}
		args = append(args, file)
	}
	merged, err := r.run(ctx, args...)
	if _, conflicts := errors.AsType[*exec.ExitError](err); conflicts {
		return nil, nil
	}
	return merged, err
}

// mergeHeads returns the commits that an unfinished merge joins with HEAD.
func (r *Repo) mergeHeads() []string {
	listed, _ := os.ReadFile(filepath.Join(r.gitDir, "MERGE_HEAD")) // missing unless a merge is unfinished
	return strings.Fields(string(listed))
}

// MergeSides returns each parent of an unfinished merge that a commit lacks, as a step from the merge-base of the two.
func MergeSides(ctx context.Context, r *Repo, commit string) (sides []Step) {
	merged := r.mergeHeads()
	head, err := r.Head(ctx)
	if err != nil || len(merged) == 0 {
		return nil
	}
	for _, parent := range append(merged, head) {
		if shared, err := r.line(ctx, "merge-base", commit, parent); err == nil && shared != parent {
			sides = append(sides, Step{Commit: parent, Parent: shared})
		}
	}
	return sides
}

// Pulled returns the remote's copy of the current branch, if an unfinished merge brings commits of that copy.
func Pulled(ctx context.Context, r *Repo, branch string) (Base, bool) {
	merged := r.mergeHeads()
	if len(merged) == 0 {
		return Base{}, false
	}
	base, err := BaseAt(ctx, r, branch)
	return base, err == nil && slices.ContainsFunc(merged, func(commit string) bool { return r.contains(ctx, base.Commit, commit) })
}
