package git

import (
	"context"
	"strings"
)

// A Branch is a branch of the repository that [Clone] has copied.
type Branch struct{ Name, Commit string }

// Unmerged returns the branches of a clone's source that have commits which HEAD lacks. A name
// occurs twice if the source has its own branch and a remote's; its own comes first.
func Unmerged(ctx context.Context, r *Repo) (list []Branch, err error) {
	out, err := r.run(ctx, "for-each-ref", "--no-merged=HEAD", "--format=%(objectname) %(refname:lstrip=3)", "refs/remotes/origin/", sourceRemote)
	if err != nil {
		return nil, failure("list branches", err)
	}
	for line := range strings.Lines(string(out)) {
		if commit, name, _ := strings.Cut(strings.TrimSpace(line), " "); name != "HEAD" {
			list = append(list, Branch{name, commit})
		}
	}
	return list, nil
}

// BlobAt returns the object id of a regular file of a commit, given by its full id, or "". It starts no process.
func BlobAt(r *Repo, commit, file string) (string, error) { return r.blobAt(commit, file) }
