package git

import (
	"context"
	"strings"
)

// An Edit is a file that differs between two commits. A blob id is empty where the file is absent.
type Edit struct{ Path, Old, New string }

// Diffs runs git once, and returns what differs between each commit and the earlier one that
// the map gives for it. All are full ids.
func Diffs(ctx context.Context, r *Repo, earlier map[string]string) (map[string][]Edit, error) {
	if len(earlier) == 0 {
		return nil, nil
	}
	var pairs strings.Builder
	for commit, before := range earlier {
		pairs.WriteString(commit + " " + before + "\n")
	}
	cmd := r.command(ctx, "diff-tree", "--stdin", "-r", "--no-renames", "--raw", "-z", "--no-abbrev")
	cmd.Stdin = strings.NewReader(pairs.String())
	out, err := cmd.Output()
	if err != nil {
		return nil, failure("compare commits", err)
	}
	blob := func(id string) string {
		if strings.Trim(id, "0") == "" {
			return ""
		}
		return id
	}
	edits, commit := map[string][]Edit{}, ""
	for fields := strings.Split(string(out), "\x00"); len(fields) > 1; { // a commit, then for each file: modes and ids, path
		if columns := strings.Fields(fields[0]); len(columns) == 5 {
			edits[commit], fields = append(edits[commit], Edit{fields[1], blob(columns[2]), blob(columns[3])}), fields[2:]
		} else {
			commit, fields = fields[0], fields[1:]
		}
	}
	return edits, nil
}
