package git

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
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
