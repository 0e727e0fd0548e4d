package exceptions

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
)

// A Pruned is an exception that was put away.
type Pruned struct {
	ID      string
	Why     string // expired on …, matched no finding, denied on …, closed on …
	Removed bool   // from the file; otherwise closed in it
}

// Close closes what has expired and what is unused in the file named path.
// Everything else stays as it is, line by line.
func Close(path string, unused map[string]bool, now time.Time, resolve func(string) (string, bool)) ([]Pruned, error) {
	return change(path, pruner{unused: unused, now: now, resolve: resolve})
}

// Remove takes what has expired, is unused, denied or closed out of the file
// named path and leaves a comment in its place, so that no id is given twice.
// What a remaining exception renews is closed and stays.
func Remove(path string, unused map[string]bool, now time.Time, resolve func(string) (string, bool)) ([]Pruned, error) {
	return change(path, pruner{unused: unused, now: now, resolve: resolve, remove: true})
}

// Prunable returns what [Close] would return, or [Remove] if remove is set, and changes nothing.
func Prunable(path string, unused map[string]bool, remove bool, now time.Time, resolve func(string) (string, bool)) ([]Pruned, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p := pruner{unused: unused, now: now, resolve: resolve, remove: remove}
	_, pruned, err := p.prune(path, string(text))
	return pruned, err
}

// CloseOne closes an exception in the file named path, whatever its state is.
func CloseOne(path, id string, now time.Time, resolve func(string) (string, bool)) error {
	closed, err := change(path, pruner{only: id, now: now, resolve: resolve})
	if err == nil && len(closed) == 0 {
		return fmt.Errorf("there is no open exception %s: evctl exceptions ls lists the ids", id)
	}
	return err
}

func change(path string, p pruner) ([]Pruned, error) {
	unlock, err := filelock.Lock(path)
	if err != nil {
		return nil, err
	}
	defer unlock()
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	out, pruned, err := p.prune(path, string(text))
	if err != nil || len(pruned) == 0 {
		return nil, err
	}
	return pruned, atomicfile.Write(path, []byte(out), 0o644)
}

type pruner struct {
	unused  map[string]bool
	now     time.Time
	remove  bool
	only    string // the id of the one exception to close; optional
	resolve func(string) (string, bool)
}

func (p pruner) prune(name, text string) (string, []Pruned, error) {
	file, editor, err := openEditor(name, text, p.resolve)
	if err != nil {
		return "", nil, err
	}
	var kept []Exception
	var pruned []Pruned
	needed := map[string]bool{}  // renewed by an exception that stays
	ended := map[string]string{} // by a renewal that goes; without that entry, the predecessor would waive again
	for _, e := range slices.Backward(file.Exceptions) {
		why := cmp.Or(p.finished(&e), ended[e.ID])
		if why != "" && p.remove && e.wasApproved(p.now) {
			ended[e.Renews] = "renewed by " + e.ID
		}
		done := Pruned{ID: e.ID, Why: why, Removed: p.remove && !needed[e.ID]}
		if why != "" && (done.Removed || e.ClosedAt.IsZero()) {
			if err := p.apply(editor, done); err != nil {
				return "", nil, err
			}
			e.ClosedAt = startOf(p.now)
			pruned = append(pruned, done)
		}
		if why == "" || !done.Removed {
			kept = append(kept, e)
			needed[e.Renews] = true
		}
	}
	if len(pruned) == 0 {
		return text, nil, nil
	}
	if text, err = editor.result(); err != nil {
		return "", nil, err
	}
	slices.Reverse(kept)
	slices.Reverse(pruned)
	return text, pruned, verify(name, text, kept, len(file.faults), p.resolve)
}

// finished says why an exception can be put away, or nothing.
func (p pruner) finished(e *Exception) string {
	switch state := e.State(p.now); {
	case e.ID == p.only:
		return "on request"
	case p.only != "":
	case state == Expired:
		return "expired on " + format(e.ExpiresAt)
	case state == string(Approved) && p.unused[e.ID]:
		return "matched no finding"
	case state == string(Denied) && p.remove:
		return "denied on " + format(e.DecidedAt)
	case state == Closed && p.remove:
		return "closed on " + format(e.ClosedAt)
	}
	return ""
}

func (p pruner) apply(editor *editor, done Pruned) error {
	if done.Removed {
		return editor.replace(done.ID, fmt.Sprintf("%s %s; removed on %s", done.ID, done.Why, format(p.now.UTC())))
	}
	editor.set(done.ID, "closed_at", format(startOf(p.now)))
	return nil
}
