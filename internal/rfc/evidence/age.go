package evidence

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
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

// A Run is what a file without a [State] tells about the run that wrote it.
type Run struct {
	File      string
	Revisions []string  // the commits that it names
	Time      time.Time // zero if it names none
}

// ChangesSince returns what has changed in a service since a run, and when its file was written, which is
// zero if unknown. The run is about the first of its revisions that the clone has. Without any, it is about the
// first commit that had the file's content, and if none did, about the files as they were when the file was
// last modified. It is then not about what was committed after its own time.
func (t Tree) ChangesSince(ctx context.Context, r Run, folder string, inputs []string) (changes []string, written time.Time, err error) {
	now, err := t.walk(folder, inputs)
	if err != nil {
		return nil, written, err
	}
	if info, err := fs.Stat(t.FS, r.File); err == nil {
		written = info.ModTime()
	}
	h := t.history(ctx)
	if h == nil && len(r.Revisions) > 0 {
		return nil, written, ErrNoHistory
	} else if h == nil {
		return now.modifiedAfter(written, nil), written, nil
	}
	defer h.Close()
	commit, at, err := h.about(ctx, t, r)
	if !at.IsZero() {
		written = at
	}
	if err != nil {
		return nil, written, err
	}
	then, err := h.walkAt(commit, folder, inputs)
	if err != nil {
		return nil, written, err
	}
	if changes = then.state().Changes(now.state()); commit == "" {
		changes = now.modifiedAfter(written, nil)
	}
	if len(changes) > 0 || len(r.Revisions) > 0 || r.Time.IsZero() {
		return changes, written, nil
	}
	last, err := git.AuthoredBy(ctx, h.Repo, cmp.Or(commit, "HEAD"), r.Time)
	if err == nil && last == "" && h.IsShallow() {
		err = ErrNoHistory
	}
	if err == nil {
		then, err = h.walkAt(last, folder, inputs)
	}
	switch {
	case err != nil:
		return nil, written, err
	case commit == "": // a checkout modifies every file, and a run sees what is not committed; its time may be rounded down
		return now.modifiedAfter(r.Time.Add(time.Second), then.digests), written, nil
	}
	return then.state().Changes(now.state()), written, nil
}

// modifiedAfter lists the files that were modified after some time, except for those with a known digest.
func (w *walk) modifiedAfter(at time.Time, known map[string]string) (changes []string) {
	for name, modified := range w.modified {
		if modified.After(at) && known[name] != w.digests[name] {
			changes = append(changes, Relative(w.folder, name))
		}
	}
	slices.Sort(changes)
	return changes
}

// About calls use with the files of the commit that a run is about, if the clone has one.
func (t Tree) About(ctx context.Context, r Run, use func(Tree)) {
	h := t.history(ctx)
	if h == nil {
		return
	}
	defer h.Close()
	if commit, _, err := h.about(ctx, t, r); commit != "" && err == nil {
		if then, err := h.tree(commit); err == nil {
			use(then)
		}
	}
}
