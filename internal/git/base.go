package git

import (
	"bytes"
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A Base is what a change is compared with.
type Base struct {
	Ref    string // as one would type it: origin/main, HEAD^
	Commit string // empty if HEAD is the first commit: nothing came before it
	Branch string // the base branch's name: main; empty if only the commit is known
	// OnIt means that HEAD is the base branch itself. Commit is then the commit
	// before the push that CI runs for, which after a force push is no ancestor
	// of HEAD, or else HEAD's first parent. What is staged or not committed yet
	// compares with HEAD.
	OnIt   bool
	Source string // where the base was found: an environment variable, origin/HEAD, a branch's name
}

// BaseRef finds the base of the current change: the target of the pull or
// merge request that CI names in its environment, else the
// default branch as CI or the clone knows it, else main or master. In a fork, that branch
// is taken from the tracked remote.
func (r *Repo) BaseRef(ctx context.Context) (Base, error) {
	head, err := r.Head(ctx)
	if err != nil {
		return Base{}, err
	}
	job := r.job()
	if job.target.value != "" {
		return r.targetBase(ctx, head, job)
	}
	refs, err := r.branches(ctx)
	if err != nil {
		return Base{}, err
	}
	name, source := job.defaultBranch.value, job.defaultBranch.source
	base, ok := defaultBranch(refs, name, source)
	if !ok && name != "" && job.runsFor(name, head) {
		base, ok = Base{Commit: head, Branch: name, Source: source}, true
	}
	if !ok {
		return Base{}, r.noBase(ctx, name)
	}
	if refs.tracksOthers && base.Ref != base.Branch {
		base.Ref = cmp.Or(r.forkedBranch(ctx, base.Branch), base.Ref)
	}
	if base.Ref != "" && base.Ref != "origin/"+base.Branch && refs.current != base.Branch { // the remote may have another name than origin
		fresh, err := BaseAt(ctx, r, base.Ref)
		if err != nil {
			return Base{}, err
		}
		base.Ref, base.Commit = fresh.Ref, fresh.Commit
	}
	// A later push may have moved the branch past the commit that the job checked out.
	started := job.runsFor(base.Branch, head)
	switch onIt := refs.current == base.Branch || refs.current == "" && (base.Commit == head || started); {
	case !onIt:
		return base, nil
	case started && job.before.value != "":
		return r.beforePush(ctx, job.before, base)
	}
	return r.firstParent(ctx, head, base)
}

// targetBase returns the tip of a request's target branch. The commit that CI
// names replaces a tip that is behind it (a merge queue, a fork's stale copy),
// and a tip that contains HEAD and would leave nothing to check.
func (r *Repo) targetBase(ctx context.Context, head string, j job) (Base, error) {
	branch := j.target.value
	var found []Base
	for _, ref := range []string{"origin/" + branch, j.targetCommit} {
		commit, ok, err := r.lookup(ctx, ref)
		if err != nil {
			return Base{}, err
		}
		if ok {
			found = append(found, Base{Ref: ref, Commit: commit, Branch: branch, Source: j.target.source})
		}
	}
	if len(found) == 0 {
		if base, err := BaseAt(ctx, r, branch); err == nil {
			base.Branch, base.Source = branch, j.target.source
			return base, nil
		}
		return Base{}, &Error{BaseBranch, "the clone has no origin/" + branch + ", the base that " + j.target.source + " names", r.fetchHint(ctx, "origin/"+branch)}
	}
	if len(found) > 1 {
		tip, named := found[0].Commit, found[1].Commit
		if tip != named && (r.contains(ctx, named, tip) || r.contains(ctx, tip, head)) {
			return found[1], nil
		}
	}
	return found[0], nil
}

// beforePush returns the commit that a push replaced. Without that commit the
// pushed changes are unknown, so its absence is an error.
func (r *Repo) beforePush(ctx context.Context, before setting, base Base) (Base, error) {
	commit, ok, err := r.lookup(ctx, before.value)
	if err != nil {
		return Base{}, err
	}
	if !ok {
		return Base{}, &Error{FullHistory, "the clone lacks " + before.value + ", the commit of " + base.Branch + " before this push", r.fetchHint(ctx, before.value) + ", or " + againstHint}
	}
	return Base{Ref: commit, Commit: commit, Branch: base.Branch, OnIt: true, Source: before.source}, nil
}

// branches are the refs among which the base is looked for.
type branches struct {
	current string            // the branch checked out; empty if HEAD is detached
	commits map[string]string // by short name
	target  string            // what origin/HEAD stands for

	tracksOthers bool // a branch tracks a remote other than origin
}

func (r *Repo) branches(ctx context.Context) (branches, error) {
	b := branches{commits: map[string]string{}}
	out, err := r.run(ctx, "for-each-ref", "--format=%(refname)%00%(objectname)%00%(symref)%00%(HEAD)%00%(upstream:remotename)", "refs/heads", "refs/remotes/origin")
	if err != nil {
		return b, failure("list branches", err)
	}
	for line := range bytes.Lines(out) {
		fields := strings.Split(strings.TrimRight(string(line), "\r\n"), "\x00")
		name := strings.TrimPrefix(strings.TrimPrefix(fields[0], "refs/heads/"), "refs/remotes/")
		b.commits[name] = fields[1]
		r.remember(fields[0], fields[1])
		if name == "origin/HEAD" {
			b.target = strings.TrimPrefix(fields[2], "refs/remotes/")
		}
		b.tracksOthers = b.tracksOthers || fields[4] != "" && fields[4] != "origin"
		if fields[3] == "*" {
			b.current = name
		}
	}
	return b, nil
}

// defaultBranch picks the base among the branches: the one that CI names, or
// one of the usual ones. A repository with only one branch needs no usual name.
func defaultBranch(b branches, name, source string) (Base, bool) {
	candidates := []struct{ ref, source string }{{"origin/" + name, source}, {name, source}}
	if name == "" {
		candidates = []struct{ ref, source string }{
			{b.target, "origin/HEAD"}, {"origin/main", "origin/main"}, {"origin/master", "origin/master"}, {"main", "main"}, {"master", "master"},
		}
		if len(b.commits) == 1 {
			candidates = append(candidates, struct{ ref, source string }{b.current, "the only branch"})
		}
	}
	for _, c := range candidates {
		if commit := b.commits[c.ref]; commit != "" {
			return Base{Ref: c.ref, Commit: commit, Branch: strings.TrimPrefix(c.ref, "origin/"), Source: c.source}, true
		}
	}
	return Base{}, false
}

// noBase says what to fetch, as far as that is known.
func (r *Repo) noBase(ctx context.Context, name string) *Error {
	if name != "" {
		return &Error{BaseBranch, "the clone has no origin/" + name + ", the default branch", r.fetchHint(ctx, "origin/"+name)}
	}
	hint := againstHint + ", or rename the default branch: git branch -m BRANCH main"
	if slices.Contains(r.remotes(ctx), "origin") {
		hint = r.defaultBranchHint() + ", or " + againstHint
	}
	return &Error{BaseBranch, "found no base branch: neither origin/HEAD nor main nor master", hint}
}

func (r *Repo) firstParent(ctx context.Context, head string, base Base) (Base, error) {
	base.OnIt, base.Ref = true, "HEAD^"
	parent, ok, err := r.lookup(ctx, "HEAD^1")
	if err != nil {
		return Base{}, err
	}
	if !ok && r.cutAt(head) {
		return Base{}, &Error{FullHistory, "the shallow clone ends at HEAD, so what it changed is not known", unshallowHint}
	}
	base.Commit = parent
	return base, nil
}

// cutAt reports whether a shallow clone left out the commit's parents.
func (r *Repo) cutAt(commit string) bool {
	if !r.shallow {
		return false
	}
	list, err := os.ReadFile(filepath.Join(r.commonDir, "shallow"))
	return err == nil && bytes.Contains(list, []byte(commit))
}
