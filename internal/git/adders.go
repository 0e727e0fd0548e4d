package git

import (
	"bytes"
	"context"
	"strings"
)

// Adders returns the author of the commit that first added each file of a folder, in the
// history of HEAD. A file is left out if it is not committed, or if a shallow clone lacks
// its first commit.
func Adders(ctx context.Context, r *Repo, folder string) (map[string]string, error) {
	authors := map[string]string{}
	if head, err := r.Head(ctx); err != nil || head == "" {
		return authors, err
	}
	out, err := r.run(ctx, "log", "--topo-order", "--diff-filter=A", "--name-only", "--no-renames",
		"-z", "--no-color", "--format=%x01%H %aN%x02", "HEAD", "--", folder+"/")
	if err != nil {
		return nil, failure("read who added files", err)
	}
	var cut []string
	for entry := range bytes.SplitSeq(out, []byte{1}) {
		head, names, _ := strings.Cut(string(entry), "\x02")
		commit, author, _ := strings.Cut(head, " ")
		isCut := r.cutAt(commit)
		for name := range strings.SplitSeq(names, "\x00") {
			if name = strings.TrimPrefix(name, "\n"); isCut {
				cut = append(cut, name)
			} else if name != "" {
				authors[name] = author
			}
		}
	}
	for _, name := range cut {
		delete(authors, name)
	}
	return authors, nil
}
