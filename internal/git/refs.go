package git

import (
	"context"
	"fmt"
	"strings"
)

// Head returns the commit that is checked out.
func (r *Repo) Head(ctx context.Context) (string, error) {
	commit, ok, err := r.lookup(ctx, "HEAD")
	if err == nil && !ok {
		err = &Error{Commits, "the repository has no commits", "git commit --allow-empty -m 'Initial commit'"}
	}
	return commit, err
}

// Resolve returns the commit that a ref, a tag or an abbreviated id names. A
// branch that exists only as origin/NAME, as in a CI checkout, is found by NAME.
func (r *Repo) Resolve(ctx context.Context, ref string) (string, error) {
	commit, ok, err := r.lookup(ctx, ref)
	if err == nil && !ok && !strings.HasPrefix(ref, "HEAD") {
		commit, ok, err = r.lookup(ctx, "refs/remotes/origin/"+ref)
	}
	if err == nil && !ok {
		err = &Error{Ref, fmt.Sprintf("%q names no commit in this clone", ref), r.fetchHint(ctx, ref)}
	}
	return commit, err
}

// lookup resolves a name whose absence is no error.
func (r *Repo) lookup(ctx context.Context, ref string) (string, bool, error) {
	if ref == "" || strings.HasPrefix(ref, "-") {
		return "", false, nil
	}
	if commit, ok := r.commits.Load(ref); ok {
		return commit.(string), true, nil
	}
	commit, err := r.line(ctx, "rev-parse", "--verify", "--quiet", "--end-of-options", ref+"^{commit}")
	switch {
	case err == nil:
		r.remember(ref, commit)
		return commit, true, nil
	case exitCode(err) > 0:
		return "", false, nil
	}
	return "", false, failure("resolve "+ref, err)
}

// remember saves asking git for the commit of a ref, or of its own id, again.
func (r *Repo) remember(ref, commit string) {
	r.commits.Store(ref, commit)
	r.commits.Store(commit, commit)
}

// MergeBase returns the best common ancestor of HEAD and ref; see [BaseAt]. An unfinished merge counts as committed.
func (r *Repo) MergeBase(ctx context.Context, ref string) (string, error) {
	head, err := r.Head(ctx)
	if err != nil {
		return "", err
	}
	other, err := BaseAt(ctx, r, ref)
	if err != nil {
		return "", err
	}
	commit, err := r.line(ctx, append([]string{"merge-base", other.Commit, head}, r.mergeHeads()...)...)
	switch {
	case err == nil:
		r.remember(commit, commit)
		return commit, nil
	case exitCode(err) != 1:
		return "", failure("find the merge-base with "+ref, err)
	case r.shallow:
		return "", &Error{FullHistory, "the shallow clone does not contain the merge-base of HEAD and " + ref, unshallowHint}
	}
	return "", &Error{Ancestor, "HEAD and " + ref + " share no history", ""}
}

// contains reports whether ancestor is commit or one of its ancestors, as far
// as the clone knows.
func (r *Repo) contains(ctx context.Context, commit, ancestor string) bool {
	_, err := r.run(ctx, "merge-base", "--is-ancestor", ancestor, commit)
	return err == nil
}
