package evidence

import (
	"bytes"
	"context"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/git"
)

// A SARIF log is about its revisionId, or else about the commit that brought the file. That is the
// first commit with the same content, so a new layout or name renews nothing. A log with a time and
// no revision is not about a commit that was authored after that time. A squash merge makes one
// commit of a log and of later changes, so a log with a revision or a time must then be renewed.
// For a log with neither, the history cannot show the order, and the pass counts.

// A history is the repository that holds a tree.
type history struct {
	*git.Repo
	prefix string // of the tree in the repository
}

func (t Tree) history(ctx context.Context) *history {
	if t.Root == "" {
		return nil
	}
	repo, err := git.Open(ctx, t.Root, git.Offline)
	if err != nil {
		return nil
	}
	root, _ := filepath.Abs(t.Root)
	root, _ = filepath.EvalSymlinks(root)
	return &history{repo, Relative(repo.Root(), root)}
}

func (h *history) tree(commit string) (Tree, error) {
	files, err := git.ReadFiles(h.Repo, commit)
	if err != nil {
		return Tree{}, err
	}
	sub, err := fs.Sub(files, h.prefix)
	return Tree{FS: sub, tracked: func() git.Tracked { return files.Tracked(h.prefix) }}, err
}

// about returns the commit that a run is about, or "" if no commit has brought its file, and the time of the file's commit.
func (h *history) about(ctx context.Context, t Tree, r Run) (commit string, written time.Time, err error) {
	text, err := fs.ReadFile(t.FS, r.File)
	if err != nil {
		return "", written, err
	}
	first, err := h.brought(ctx, r.File, canonical(text), r.Time, map[string]bool{})
	if len(r.Revisions) > 0 {
		commit, err = h.first(ctx, r.Revisions)
		return commit, first.Time, err
	}
	return first.Commit, first.Time, err
}

// brought returns the first commit in which a file had a content, under this name or an earlier one.
// No commit before the time of the run, which may be zero, can have it.
func (h *history) brought(ctx context.Context, file string, content []byte, ran time.Time, seen map[string]bool) (first git.Writing, err error) {
	seen[file] = true
	edits, err := git.Writings(ctx, h.Repo, h.prefix+"/"+file)
	if err != nil {
		return first, err
	}
	var then Tree
	for _, edit := range edits {
		if first.Commit != "" && edit.Time.Before(ran.Add(-clockSkew)) {
			break
		}
		tree, err := h.tree(edit.Commit)
		if err != nil {
			return git.Writing{}, err
		}
		if tree.holds(file, content) {
			first, then = edit, tree
		}
	}
	if first.Cut {
		return git.Writing{}, ErrNoHistory
	}
	parent := "HEAD"
	if first.Commit != "" {
		parent = first.Commit + "^"
	}
	if former := h.formerName(ctx, parent, then, file, content, seen); former != "" {
		return h.brought(ctx, former, content, ran, seen)
	}
	return first, nil
}

// formerName returns the file of a commit of which another is a copy in the same folder, or which has moved there in the
// next tree. That tree is zero if no commit has the copy. The same log elsewhere may be that of another service.
func (h *history) formerName(ctx context.Context, revision string, next Tree, file string, content []byte, seen map[string]bool) (former string) {
	commit, err := h.Resolve(ctx, revision)
	if err != nil {
		return ""
	}
	before, err := h.tree(commit)
	if err != nil {
		return ""
	}
	var stays map[string]bool
	if next.FS != nil {
		stays = next.tracked().Files
	}
	for name := range before.tracked().Files {
		candidate := path.Dir(name) == path.Dir(file) || stays != nil && !stays[name]
		if candidate && !seen[name] && (former == "" || name < former) && matches(path.Ext(name), ".sarif .json "+path.Ext(file)) && before.holds(name, content) {
			former = name
		}
	}
	return former
}

func (t Tree) holds(file string, content []byte) bool {
	text, err := fs.ReadFile(t.FS, file)
	return err == nil && bytes.Equal(canonical(text), content)
}

func (h *history) first(ctx context.Context, revisions []string) (string, error) {
	for _, revision := range revisions {
		if len(revision) < 7 || strings.Trim(strings.ToLower(revision), "0123456789abcdef") != "" {
			continue // a name such as HEAD moves
		}
		if commit, err := h.Resolve(ctx, revision); err == nil {
			return commit, nil
		}
	}
	return "", ErrNoHistory
}

// walkAt reads a service in a commit. What the commit lacks has changed, so only git's errors count.
func (h *history) walkAt(commit, folder string, inputs []string) (*walk, error) {
	if commit == "" {
		return &walk{}, nil
	}
	tree, err := h.tree(commit)
	if err != nil {
		return nil, err
	}
	w, _ := tree.walk(folder, inputs)
	return w, nil
}
