package evidence

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/git"
)

// DefaultAge is how long a pass lasts if the service does not change.
const DefaultAge = 30 * 24 * time.Hour

const clockSkew = 5 * time.Minute // between the machines that write and read evidence

// ErrNoHistory says that the clone lacks the commit that evidence is about.
var ErrNoHistory = errors.New("this clone lacks its commit")

// Lapsed says why a pass of some time no longer counts, or returns "". It continues a
// sentence that starts with the name of the file.
func Lapsed(made, now time.Time, maxAge time.Duration, words string) string {
	switch age := now.Sub(made); {
	case age < -clockSkew:
		return "is dated in the future, at " + made.UTC().Format(time.RFC3339)
	case age > maxAge:
		return fmt.Sprintf("is of %s, more than %s ago", made.UTC().Format(time.DateOnly), words)
	}
	return ""
}

// Stale words the changes of a service as [Lapsed] does; "" if there are none.
func Stale(changes []string) string {
	const shown = 3
	switch {
	case len(changes) == 0:
		return ""
	case len(changes) > shown:
		return fmt.Sprintf("is stale: %s and %d more changed", strings.Join(changes[:shown], ", "), len(changes)-shown)
	}
	return "is stale: " + strings.Join(changes, ", ") + " changed"
}

// ChangesSince returns what has changed in a service since a file without a [State] was written,
// and the time of that, which is zero if unknown. The file is about the first of the revisions
// that the clone has. Without any, it is about the commit that brought it, and if none did, about
// the files as they were when it was last modified.
func (t Tree) ChangesSince(ctx context.Context, file string, revisions []string, folder string, inputs []string) (changes []string, written time.Time, err error) {
	now, err := t.walk(folder, inputs)
	if err != nil {
		return nil, written, err
	}
	if info, err := fs.Stat(t.FS, file); err == nil {
		written = info.ModTime()
	}
	if h := t.history(ctx); h != nil {
		defer h.Close()
		commit, at, err := h.brought(ctx, t, file)
		if commit != "" {
			written = at
		}
		if len(revisions) > 0 {
			commit, err = h.first(ctx, revisions)
		}
		if err != nil {
			return nil, written, err
		}
		if commit != "" {
			files, err := h.files(commit)
			if err != nil {
				return nil, written, err
			}
			then, _ := Tree{FS: files}.State(folder, inputs) // what the commit lacks has changed
			return then.Changes(now.state()), written, nil
		}
	} else if len(revisions) > 0 {
		return nil, written, ErrNoHistory
	}
	for name, modified := range now.modified {
		if modified.After(written) {
			changes = append(changes, Relative(folder, name))
		}
	}
	slices.Sort(changes)
	return changes, written, nil
}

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

func (h *history) files(commit string) (fs.FS, error) {
	files, err := git.ReadFiles(h.Repo, commit)
	if err != nil {
		return nil, err
	}
	return fs.Sub(files, h.prefix)
}

// brought returns the last commit that gave a file the text that it has in the tree, or "".
func (h *history) brought(ctx context.Context, t Tree, file string) (string, time.Time, error) {
	text, err := fs.ReadFile(t.FS, file)
	if err != nil {
		return "", time.Time{}, err
	}
	edits, err := git.Writings(ctx, h.Repo, h.prefix+"/"+file)
	for _, edit := range edits {
		files, err := h.files(edit.Commit)
		if err != nil {
			return "", time.Time{}, err
		}
		if then, _ := fs.ReadFile(files, file); !bytes.Equal(normalised(then), normalised(text)) {
			continue
		}
		if edit.Cut {
			return "", time.Time{}, ErrNoHistory
		}
		return edit.Commit, edit.Time, nil
	}
	return "", time.Time{}, err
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
