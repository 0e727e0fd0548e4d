package git

import (
	"context"
	"slices"
	"strings"
)

// BaseAt returns the base that a ref names. A local branch gives way to the remote's branch of
// that name if the remote has commits that the local branch lacks: a fetch in a reused
// clone moves only the remote's.
func BaseAt(ctx context.Context, r *Repo, ref string) (Base, error) {
	name, steps := ref, ""
	if i := strings.IndexAny(ref, "~^"); i >= 0 {
		name, steps = ref[:i], ref[i:]
	}
	branch := strings.TrimPrefix(name, "refs/heads/")
	target := ref
	if remote := r.remoteBranch(ctx, branch); remote != "" {
		switch local := "refs/heads/" + branch; {
		case !r.has(ctx, name):
			target = remote + steps
		case r.has(ctx, local) && !r.contains(ctx, local, remote):
			target = remote + steps
			ref = strings.TrimPrefix(target, "refs/remotes/")
		}
	}
	commit, err := r.Resolve(ctx, target)
	return Base{Ref: ref, Commit: commit}, err
}

// remoteBranch returns the full name of a branch's copy from a remote, or "". Among several, the copy
// that the current branch tracks comes first, then the copy that the named branch tracks, and then origin's.
func (r *Repo) remoteBranch(ctx context.Context, branch string) string {
	commit, _ := r.commits.Load(branch)
	isCommit := commit == branch || branch == "HEAD"
	if isCommit || strings.ContainsAny(branch, "*?[") {
		return ""
	}
	// If git fails here, so does the caller's next command.
	listed, _ := r.line(ctx, "for-each-ref", "--format=%(refname)", "refs/remotes/*/"+branch)
	copies := strings.Fields(listed)
	switch len(copies) {
	case 0:
		return ""
	case 1:
		return copies[0]
	}
	current, _ := r.line(ctx, "rev-parse", "--symbolic-full-name", "@{upstream}")
	tracked, _ := r.line(ctx, "for-each-ref", "--format=%(upstream)", "refs/heads/"+branch)
	for _, ref := range []string{current, tracked, "refs/remotes/origin/" + branch} {
		if slices.Contains(copies, ref) {
			return ref
		}
	}
	return ""
}

func (r *Repo) has(ctx context.Context, ref string) bool {
	_, ok, _ := r.lookup(ctx, ref)
	return ok
}

// forkedBranch returns the short name of the tracked copy of a branch, or "". A copy that this clone has
// pushed to may be a deployment with unmerged commits, so that copy counts only on the remote "upstream".
func (r *Repo) forkedBranch(ctx context.Context, branch string) string {
	ref := r.remoteBranch(ctx, branch)
	if ref != "" && ref != "refs/remotes/upstream/"+branch {
		// git does not translate the reflog.
		if push, _ := r.line(ctx, "rev-list", "-g", "-1", "--grep-reflog=^update by push", ref, "--"); push != "" {
			return ""
		}
	}
	return strings.TrimPrefix(ref, "refs/remotes/")
}
