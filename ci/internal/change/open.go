package change

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// Options select the two sides of a change.
type Options struct {
	Against  string // a git ref; =REF means exactly that commit, and REF the merge-base with it
	Staged   bool
	All      bool // everything is checked
	Offline  bool
	Tolerant bool       // compare with what an incomplete clone has; implies Offline
	Layout   dir.Layout // tells whether uncommitted files on the base branch are a change
	Upstream []string   // submodules among these entries are read like folders

	// HasRemote means that a remote registry is configured. Its versions include the types of submodules.
	HasRemote bool
}

// Open finds the change of the repository at root. The caller must close Change.Repo.
func Open(ctx context.Context, root string, o Options) (*Change, error) {
	options := []git.Option{git.Mount(o.Upstream)}
	if o.Offline {
		options = append(options, git.Offline)
	}
	if o.Tolerant {
		options = append(options, git.Tolerant)
	}
	repo, err := git.Open(ctx, root, options...)
	if err != nil {
		return nil, err
	}
	c := &Change{Repo: repo, Staged: o.Staged}
	findBase := c.findBase
	if o.Tolerant {
		findBase = c.findAvailableBase
	}
	if err := findBase(ctx, o); err != nil {
		return nil, errors.Join(err, repo.Close())
	}
	edits, err := c.readSnapshots(ctx)
	if err != nil {
		return nil, errors.Join(err, repo.Close())
	}
	c.Unignored = c.Head.Files
	if !o.Staged && !repo.IsBare() {
		c.Unignored = git.WithoutIgnored(ctx, repo.Root(), c.Head.Files)
	}
	c = c.WithEdits(edits)
	if !o.HasRemote {
		c.hideSubmodules(ctx, o.Layout)
	}
	return c, nil
}

// readSnapshots sets the files of the three snapshots, and returns the edits.
func (c *Change) readSnapshots(ctx context.Context) (edits []git.Change, _ error) {
	var base *git.Tree
	var errs [3]error
	var work sync.WaitGroup // each asks git something that takes long in a large repository
	work.Go(func() { base, errs[0] = c.Repo.Tree(ctx, c.Base.Commit) })
	work.Go(func() { c.Head.Files, errs[1] = c.ownFiles(ctx) })
	work.Go(func() { edits, errs[2] = c.Repo.Changed(ctx, c.Ancestor.Commit, c.Staged) })
	work.Wait()
	if err := cmp.Or(errs[:]...); err != nil {
		return nil, err
	}
	c.Base.Files = git.Files{Tree: base}
	if c.Ancestor.Commit == c.Base.Commit {
		c.Ancestor = c.Base
		return edits, nil
	}
	ancestor, err := c.Repo.Tree(ctx, c.Ancestor.Commit)
	if err != nil {
		return nil, err
	}
	c.Ancestor.Files = git.Files{Tree: ancestor}
	return c.merge(ctx, base, ancestor, edits)
}

// findBase sets Ref, and the commits of Base and Ancestor.
func (c *Change) findBase(ctx context.Context, o Options) (err error) {
	if ref, exact := strings.CutPrefix(o.Against, "="); ref != "" {
		base, err := git.BaseAt(ctx, c.Repo, ref)
		if err != nil {
			return err
		}
		c.Ref, c.Base.Commit = base.Ref, base.Commit
		c.Ancestor.Commit = c.Base.Commit
		if !exact {
			c.Ancestor.Commit, err = c.Repo.MergeBase(ctx, c.Base.Commit)
		}
		return err
	}
	base, err := c.Repo.BaseRef(ctx)
	var missing *git.Error
	if o.Staged && errors.As(err, &missing) && missing.Missing == git.Commits {
		return nil // nothing is published before the first commit
	}
	if err != nil {
		return err
	}
	c.Ref, c.Base.Commit = base.Ref, base.Commit
	if base.OnIt {
		remote, isPull := git.Pulled(ctx, c.Repo, base.Branch)
		if !isPull {
			return c.findBaseOnBranch(ctx, o)
		}
		c.Ref, c.Base.Commit = remote.Ref, remote.Commit
	}
	c.Ancestor.Commit, err = c.Repo.MergeBase(ctx, c.Base.Commit)
	return err
}

// findBaseOnBranch compares the base branch with its first parent or, where something is
// staged or a subject's files are not committed yet, with its last commit.
func (c *Change) findBaseOnBranch(ctx context.Context, o Options) error {
	head, err := c.Repo.Head(ctx)
	if err != nil {
		return err
	}
	dirty := c.Staged
	if !dirty {
		if dirty, err = c.hasUncommittedSchemas(ctx, head, o.Layout); err != nil {
			return err
		}
	}
	if dirty {
		c.Ref, c.Base.Commit = "HEAD", head
	}
	c.Ancestor.Commit, c.Landed = c.Base.Commit, !dirty
	if c.Landed && (o.All || git.IsScheduled()) {
		c.Tip = &Snapshot{}
		*c.Tip, err = At(ctx, c.Repo, head)
	}
	return err
}

// hasUncommittedSchemas reports whether the work tree changes a subject's schema or a file that one refers to, or adds
// the baseline. Other JSON files, such as an earlier step's report, must not hide the last commit.
func (c *Change) hasUncommittedSchemas(ctx context.Context, head string, layout dir.Layout) (bool, error) {
	changes, err := c.Repo.Changed(ctx, head, false)
	if err != nil {
		return false, err
	}
	if slices.ContainsFunc(changes, func(e git.Change) bool {
		return e.Kind == git.Added && discover.OwnName(e.Path) == "evctl.baseline.yaml"
	}) {
		return true, nil // the first baseline is about the last commit too
	}
	changes = slices.DeleteFunc(changes, func(e git.Change) bool {
		_, schema := schemafile.FormatOf(e.Path)
		return !schema && !discover.NamesVersion(e.Path) || discover.OwnName(e.Path) != ""
	})
	if len(changes) == 0 {
		return false, nil
	}
	files, err := c.ownFiles(ctx)
	if err != nil {
		return false, err
	}
	registry, err := dir.Open(files, layout)
	if err != nil {
		return false, usage.Wrap(err, "evctl config verify")
	}
	var others []string
	for _, e := range changes {
		// Only the search may have known a removed file.
		if _, inSubject := registry.SubjectOf(e.Path); inSubject || !Exists(files, e.Path) {
			return true, nil
		}
		others = append(others, e.Path)
	}
	dependents, err := registry.Dependents(ctx, others...)
	return len(dependents) > 0, err
}

// ownFiles returns the files of the change before the merge.
func (c *Change) ownFiles(ctx context.Context) (fs.FS, error) {
	switch {
	case c.Staged:
		tree, err := c.Repo.Index(ctx)
		return git.Files{Tree: tree}, err
	case c.Repo.IsBare():
		tree, err := c.Repo.Tree(ctx, "HEAD")
		return git.Files{Tree: tree}, err
	}
	return c.Repo.Worktree()
}
