package git

import (
	"context"
	"slices"
	"strconv"
	"strings"
)

// A History is the first-parent history of a commit. It is read as far as the questions
// need, and shares what is read with the histories of the commit's ancestors. A place is a file
// or a folder. A History is safe for concurrent use.
type History struct {
	repo *Repo
	log  *log
	tip  string
}

// HistoryOf returns the history of a ref. With since, a ref that need not be on that history,
// the history leaves out since and its ancestors.
func HistoryOf(ctx context.Context, r *Repo, ref, since string) (History, error) {
	tip, err := r.Resolve(ctx, ref)
	if err != nil {
		return History{}, err
	}
	stop := ""
	if since != "" {
		stop, err = r.Resolve(ctx, since)
		if err != nil {
			return History{}, err
		}
	}
	r.logMu.Lock()
	defer r.logMu.Unlock()
	for _, known := range r.logs {
		hasTip := known.tip == tip || known.positions[tip] > 0
		if hasTip && known.stop == stop {
			return History{r, known, tip}, nil
		}
	}
	added := newLog(r, tip, stop)
	r.logs = append(r.logs, added)
	return History{r, added, tip}, nil
}

// Before returns the history up to the parent of a commit that h has returned.
func (h History) Before(step Step) History {
	h.tip = step.Parent
	return h
}

// Parent returns the first parent of a commit that h has returned.
func (h History) Parent(commit string) string { return h.log.at(h.log.positions[commit]).Parent }

// Preload reads the edits at many places with one run of git, so that later questions need none.
func (h History) Preload(ctx context.Context, places []string) error {
	h.repo.logMu.Lock()
	defer h.repo.logMu.Unlock()
	if err := h.log.read(ctx, places, nil); err != nil {
		return failure("read the history of "+strconv.Itoa(len(places))+" files", err)
	}
	return nil
}

// Edits returns the edits of the files at the places, and of those with one of the names in any
// folder: newest first, then by path.
func (h History) Edits(ctx context.Context, places, names []string) ([]Edit, error) {
	logged, err := h.edits(ctx, places, names)
	if err != nil {
		return nil, failure("list the changes of files", err)
	}
	edits := make([]Edit, len(logged))
	for i, edit := range logged {
		edits[i] = *edit.Edit
	}
	return edits, nil
}

// EditsOf returns all edits of the commits, in their order. It leaves out a commit that is not on
// the history, or has no parent.
func (h History) EditsOf(ctx context.Context, commits ...string) ([]Edit, error) {
	if err := h.Preload(ctx, nil); err != nil {
		return nil, err
	}
	var steps []Step
	for _, id := range commits {
		position := h.log.positions[id]
		isOnHistory := position > 0 && position <= h.log.positions[h.tip]
		if isOnHistory && h.log.at(position).Parent != "" {
			steps = append(steps, h.log.at(position).Step)
		}
	}
	edits, err := h.repo.edits.compare(ctx, steps...)
	if err != nil {
		return nil, failure("compare commits", err)
	}
	return slices.Concat(edits...), nil
}

// edits is Edits with the positions of the commits.
// Afterwards the log's commits and positions never change, and need no lock.
func (h History) edits(ctx context.Context, places, names []string) ([]loggedEdit, error) {
	h.repo.logMu.Lock()
	defer h.repo.logMu.Unlock()
	if err := h.log.read(ctx, places, names); err != nil {
		return nil, err
	}
	last := h.log.positions[h.tip]
	var edits []loggedEdit
	for _, file := range h.log.filesAt(places, names) {
		for _, edit := range h.log.edits[file] {
			if edit.position <= last {
				edits = append(edits, edit)
			}
		}
	}
	slices.SortFunc(edits, func(a, b loggedEdit) int {
		if a.position != b.position {
			return b.position - a.position
		}
		return strings.Compare(a.Path, b.Path)
	})
	return edits, nil
}

// Positions numbers the commits from 1, oldest first.
func (h History) Positions(ctx context.Context) (map[string]int, error) {
	if _, err := h.edits(ctx, nil, nil); err != nil {
		return nil, failure("read the history of "+h.tip, err)
	}
	commits := h.log.commits[:h.log.positions[h.tip]]
	positions := make(map[string]int, len(commits))
	for i, c := range commits {
		positions[c.Commit] = i + 1
	}
	return positions, nil
}

// Touching returns the commits that edit a file at one of the places, oldest first. It leaves out
// the commit after, if that is given, and its ancestors.
func (h History) Touching(ctx context.Context, places []string, after string) ([]string, error) {
	steps, err := h.stepsTouching(ctx, places)
	if err != nil {
		return nil, failure("read the history of "+strconv.Itoa(len(places))+" files", err)
	}
	first, isOnLine := h.log.positions[after]
	if !isOnLine && after != "" && after != h.log.stop {
		return Touching(ctx, h.repo, h.tip, after, places)
	}
	var commits []string
	for _, step := range slices.Backward(steps) {
		if h.log.positions[step.Commit] > first {
			commits = append(commits, step.Commit)
		}
	}
	return commits, nil
}

// stepsTouching returns the commits that edit a file at one of the places, newest first.
func (h History) stepsTouching(ctx context.Context, places []string) ([]Step, error) {
	edits, err := h.edits(ctx, places, nil)
	steps := make([]Step, len(edits))
	for i, edit := range edits {
		steps[i] = edit.Step
	}
	return slices.Compact(steps), err
}

// A Removal is a commit that deleted files, or moved them.
type Removal struct {
	Step
	Deleted, Added []string // in the whole repository
}

// Removals returns the commits that edit a file at one of the places and delete a file anywhere,
// newest first.
func (h History) Removals(ctx context.Context, places []string) ([]Removal, error) {
	steps, err := h.stepsTouching(ctx, places)
	if err != nil {
		return nil, failure("look for deleted files", err)
	}
	steps = slices.DeleteFunc(steps, func(step Step) bool { return step.Parent == "" })
	edits, err := h.repo.edits.compare(ctx, steps...)
	if err != nil {
		return nil, failure("look for deleted files", err)
	}
	var removals []Removal
	for i, step := range steps {
		if deleted := pathsOf(edits[i], Deleted); len(deleted) > 0 {
			removals = append(removals, Removal{step, deleted, pathsOf(edits[i], Added)})
		}
	}
	return removals, nil
}

func pathsOf(edits []Edit, kind Kind) []string {
	var paths []string
	for _, edit := range edits {
		if edit.kind == kind {
			paths = append(paths, edit.Path)
		}
	}
	return paths
}
