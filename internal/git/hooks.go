package git

import (
	"context"
	"path/filepath"
	"strings"
)

// HooksDir returns the absolute folder that git runs hooks from; the setting
// core.hooksPath counts. It need not exist.
func (r *Repo) HooksDir(ctx context.Context) (string, error) {
	dir, err := r.line(ctx, "rev-parse", "--git-path", "hooks")
	if err != nil {
		return "", failure("find the folder of hooks", err)
	}
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(r.root, dir)
	}
	return dir, nil
}

// Origin returns the address of the remote origin, or "" if there is none.
func (r *Repo) Origin(ctx context.Context) string {
	url, err := r.line(ctx, "config", "--get", "remote.origin.url")
	if err != nil {
		return ""
	}
	return url
}

// Author returns the email address that a new commit would have, or "".
func Author(ctx context.Context, r *Repo) string {
	ident, _ := r.line(ctx, "var", "GIT_AUTHOR_IDENT")
	_, rest, _ := strings.Cut(ident, "<")
	address, _, _ := strings.Cut(rest, ">")
	return address
}

// TagNames returns the names of the clone's tags.
func TagNames(ctx context.Context, r *Repo) ([]string, error) {
	out, err := r.line(ctx, "for-each-ref", "--format=%(refname:lstrip=2)", "refs/tags")
	return strings.Fields(out), err
}

// DefaultBranch returns the name of the default branch as the clone knows it, else that of
// the current branch, else "".
func DefaultBranch(ctx context.Context, r *Repo) string {
	if refs, err := r.branches(ctx); err == nil {
		if base, ok := defaultBranch(refs, "", ""); ok {
			return base.Branch
		}
	}
	current, _ := r.line(ctx, "symbolic-ref", "--quiet", "--short", "HEAD")
	return current
}
