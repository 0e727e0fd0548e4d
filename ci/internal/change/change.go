// Package change finds the states of a repository that a check compares, and the edits between them.
//
// What is published is the tip of the base branch. What is changed is the difference from the
// merge-base to the work tree, or to the index. On the base branch itself, the change is its
// last commit or push.
package change

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"github.com/evctl/evctl/internal/git"
)

// A Snapshot is one state of a repository.
type Snapshot struct {
	Commit string // empty for files that are not committed, and before the first commit
	Files  fs.FS
}

// A Change is what a check compares. Nothing modifies a Change once it is open.
type Change struct {
	Repo *git.Repo // nil outside a repository
	Ref  string    // the name of Base, as one would type it

	Ancestor  Snapshot // where the change started
	Base      Snapshot // what is published
	Head      Snapshot // the files as they would be after the merge
	Unignored fs.FS    // Head without the files that git ignores
	// Tip is the last commit, if the check is about the state of the base branch: a scheduled check, or one of everything.
	Tip *Snapshot

	Staged bool // Head comes from the index, or is a parent of the merge that the index holds
	Landed bool // the change is the last commit of the base branch, or its last push
	// BaseReplaced means that the clone lacks the base branch's tip, so that Base is an ancestor of the change.
	BaseReplaced bool

	Edits      []git.Change
	Paths      map[string]bool   // the old and new paths of Edits
	Moves      map[string]string // from old paths to new ones
	Submodules []string          // that the change adds, removes or moves
	Conflicts  []string          // files whose merge with Base has conflicts; Head has them unmerged

	baseMoves map[string]string        // from paths in the work tree to those after the merge
	undone    *Change                  // what the work tree has and Head lacks; see Undo
	links     func() map[string]string // from each symbolic link to its target
}

// None returns a change that edits nothing in a folder without git.
func None(files fs.FS) *Change {
	state := Snapshot{Files: files}
	return Change{Ancestor: state, Base: state, Head: state, Unignored: files}.WithEdits(nil)
}

// OfCommit returns the change that a commit made to its parent.
func OfCommit(ctx context.Context, repo *git.Repo, parent, commit string, edits []git.Change) (*Change, error) {
	before, err := At(ctx, repo, parent)
	if err != nil {
		return nil, err
	}
	after, err := At(ctx, repo, commit)
	if err != nil {
		return nil, err
	}
	return Change{Repo: repo, Ancestor: before, Base: before, Head: after, Unignored: after.Files}.WithEdits(edits), nil
}

// At returns the state of a commit.
func At(ctx context.Context, repo *git.Repo, commit string) (Snapshot, error) {
	tree, err := repo.Tree(ctx, commit)
	return Snapshot{commit, git.Files{Tree: tree}}, err
}

// WithEdits returns the change with other edits.
func (c Change) WithEdits(edits []git.Change) *Change {
	c.Edits = edits
	c.Moves = git.MovesOf(edits)
	c.Paths, c.Submodules = map[string]bool{}, nil
	for _, e := range edits {
		c.Paths[e.Path] = true
		if e.Old != "" {
			c.Paths[e.Old] = true
		}
		if e.Kind == git.Submodule {
			c.Submodules = append(c.Submodules, e.Path)
		}
	}
	c.links = sync.OnceValue(c.findLinks)
	return &c
}

// WithHead returns the change with other files as its result.
func (c Change) WithHead(files fs.FS) *Change {
	c.Head, c.Unignored = Snapshot{Files: files}, files
	return &c
}

// Undo returns a change without edits, whose Head is the base branch with the kept files of c.
func (c *Change) Undo(kept []string) *Change {
	files := c.Base.Files
	if len(kept) > 0 {
		overlay := NewOverlay(files, c.Head.Files)
		for _, file := range kept {
			overlay.Take(file)
		}
		files = overlay
	}
	undone := c.WithHead(files).WithEdits(nil)
	undone.undone, undone.Staged = c, false
	return undone
}

// Proposed returns the change that the work tree has. Subjects keep the names that this
// change gives them, so that findings with and without the change can be matched.
func (c *Change) Proposed() *Change { return cmp.Or(c.undone, c) }

// IsBaseCheck reports whether c comes from Undo, and so stands for the base branch.
func (c *Change) IsBaseCheck() bool { return c.undone != nil }

// OffDisk returns the files that a tool must not read from the work tree, and where to read them instead.
func (c *Change) OffDisk(ctx context.Context) (map[string]bool, fs.FS) {
	if c.undone != nil {
		files := map[string]bool{}
		uncommitted, _ := c.undone.OffDisk(ctx) // a hook's change lacks the edits that are not staged
		maps.Copy(files, uncommitted)
		maps.Copy(files, c.undone.Paths)
		return files, c.Ancestor.Files
	}
	if !c.Staged {
		return nil, c.Head.Files
	}
	files := map[string]bool{}
	for _, staged := range []bool{true, false} {
		edits, err := c.Repo.Changed(ctx, cmp.Or(c.Head.Commit, "HEAD"), staged)
		if err != nil {
			return nil, c.Head.Files // before the first commit
		}
		maps.Copy(files, c.WithEdits(edits).Paths)
	}
	return files, c.Head.Files
}

// Unmerged returns the code as lint reads it: not merged with the base branch.
func (c *Change) Unmerged() fs.FS {
	if c.Repo != nil && !c.Staged && c.Head.Commit == "" {
		if files, err := c.Repo.Worktree(); err == nil {
			return files
		}
	}
	return c.Head.Files
}

// HasBase reports whether anything was published before the change.
func (c *Change) HasBase() bool { return c.Base.Commit != "" }

// Touches reports whether a changed file meets a condition.
func (c *Change) Touches(meets func(file string) bool) bool {
	for file := range c.Paths {
		if meets(file) {
			return true
		}
	}
	return false
}

// MovedInto reports whether a file or folder is gone, and went to one of the places.
func (c *Change) MovedInto(place string, places []string) bool {
	for from, to := range c.Moves {
		if IsBelow(from, place) && slices.ContainsFunc(places, func(other string) bool { return IsBelow(to, other) }) {
			return !Exists(c.Head.Files, place)
		}
	}
	return false
}

// Keeps reports whether the change leaves a file, or any file below a folder.
func (c *Change) Keeps(name string) bool {
	return HasFile(c.Head.Files, name, func(string) bool { return true })
}
