package git

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A hint is a shell command that removes the error, optionally followed by
// ", or " and an alternative. No hint makes a complete clone shallow.
const (
	orFullCheckout = ", or fetch-depth: 0 in actions/checkout"
	unshallowHint  = "git fetch --unshallow" + orFullCheckout
	againstHint    = "name the base with --against"
	allBranches    = "'+refs/heads/*:refs/remotes/origin/*'"
)

// fetchHint returns the command that fetches a ref which the clone lacks, or
// says that there is no remote to fetch it from.
func (r *Repo) fetchHint(ctx context.Context, ref string) string {
	name := strings.TrimPrefix(ref, "refs/remotes/")
	if i := strings.IndexAny(name, "~^"); i >= 0 {
		name = name[:i]
	}
	remotes := r.remotes(ctx)
	remote, branch, _ := strings.Cut(name, "/")
	switch {
	case name == "origin/HEAD" && slices.Contains(remotes, remote):
		return r.defaultBranchHint()
	case branch != "" && slices.Contains(remotes, remote):
		return r.fetch(quote(remote), quote("+refs/heads/"+branch+":refs/remotes/"+name))
	case !slices.Contains(remotes, "origin"):
		return "name an existing branch, tag or commit; there is no remote origin to git fetch from"
	case len(name) >= 40 && strings.Trim(name, "0123456789abcdef") == "":
		return r.fetch("origin", name)
	case strings.HasPrefix(name, "refs/"):
		return r.fetch("origin", quote("+"+name+":"+name))
	}
	return r.fetch("--tags", "origin", allBranches)
}

// defaultBranchHint returns the command that fetches and sets origin/HEAD.
func (r *Repo) defaultBranchHint() string {
	return r.fetch("origin", allBranches) + " && git remote set-head origin --auto"
}

// fetch returns a git fetch command. It also completes a shallow clone, whose
// missing history would be the next error.
func (r *Repo) fetch(args ...string) string {
	if r.shallow {
		args = append([]string{"--unshallow"}, args...)
	}
	return "git fetch " + strings.Join(args, " ")
}

// initHint names the folder unless it is the working directory.
func initHint(dir string) string {
	if here, err := os.Getwd(); err == nil {
		if here, _ = filepath.EvalSymlinks(here); here == dir {
			return "git init"
		}
	}
	return "git init " + quote(dir)
}

// remotes lists the names of the remotes; none if git fails.
func (r *Repo) remotes(ctx context.Context) []string {
	out, _ := r.line(ctx, "remote")
	return strings.Fields(out)
}

// quote makes text one word of a POSIX shell.
func quote(text string) string {
	if !strings.ContainsAny(text, " \t\n!\"#$&'()*;<>?[\\]^`{|}~") {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
