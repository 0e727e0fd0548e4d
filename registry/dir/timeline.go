package dir

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
)

// A timeline finds the commits at which a schema or a document may differ: those that edit its
// file, or a file that it has referred to at any of these commits.
type timeline struct {
	registry *Registry
	subject  *subject
	version  int

	commits   []string        // found so far, oldest first
	revisions map[string]int  // by commit: the index of the file's own revision
	files     map[string]bool // the file's paths, and what it refers to
	isStale   bool            // commits may lack an edit of files
}

// A moment is a commit, with the index of the file's revision that was then in force.
type moment struct {
	commit   string
	revision int
	isEdit   bool // the commit made that revision
}

var errLacksRevision = errors.New("the history lacks a revision of the file")

func (r *Registry) newTimeline(s *subject, version int) *timeline {
	return &timeline{registry: r, subject: s, version: version, revisions: map[string]int{}, files: map[string]bool{}}
}

// addRevision adds the file's next revision.
func (t *timeline) addRevision(commit, file string) {
	t.revisions[commit] = len(t.commits)
	t.commits = append(t.commits, commit)
	t.files[file] = true
}

func (t *timeline) addReference(file string) {
	t.isStale = t.isStale || !t.files[file]
	t.files[file] = true
}

// walk calls read with all moments, oldest first, and again whenever read has added a reference.
func (t *timeline) walk(ctx context.Context, read func([]moment) error) error {
	for {
		if err := read(t.moments()); err != nil {
			return err
		}
		if !t.isStale {
			return nil
		}
		commits, err := t.search(ctx)
		if err != nil {
			return err
		}
		if !t.hasAllRevisions(commits) {
			return errLacksRevision
		}
		t.commits = commits
		t.isStale = false
	}
}

func (t *timeline) moments() []moment {
	var moments []moment
	inForce := 0
	for _, commit := range t.commits {
		revision, isEdit := t.revisions[commit]
		if isEdit {
			inForce = revision
		}
		moments = append(moments, moment{commit, inForce, isEdit})
	}
	return slices.Compact(moments)
}

// search returns the first published commit, those that edit one of the files, and the last.
func (t *timeline) search(ctx context.Context) ([]string, error) {
	r := t.registry
	files := append(slices.Sorted(maps.Keys(t.files)), git.Mounted(r.fsys)...)
	for i := 0; i < len(t.commits) && git.Mounted(r.fsys) != nil; i++ { // a submodule may have had another path
		files = slices.Compact(append(files, git.Mounted(r.at(snapshot{commit: t.commits[i]}).fsys)...))
	}
	if r.byTag() {
		return r.releasesTouching(ctx, t.subject, t.version, files)
	}
	since := ""
	if t.subject.inPlace() {
		since = t.subject.since()
	}
	first := t.commits[0]
	later, err := r.history.touching(ctx, files, first, since)
	return slices.Concat([]string{first}, later, []string{r.history.commit}), err
}

func (t *timeline) hasAllRevisions(commits []string) bool {
	missing := maps.Clone(t.revisions)
	for _, commit := range commits {
		delete(missing, commit)
	}
	return len(missing) == 0
}

// resolvedStates resolves a file at each commit that changed it or a file that it refers to.
func (r *Registry) resolvedStates(ctx context.Context, s *subject, version int, revisions []State) []State {
	if !slices.ContainsFunc(revisions, s.mayRefer) {
		return revisions
	}
	t := r.newTimeline(s, version)
	for _, revision := range revisions {
		t.addRevision(revision.Commit, revision.File)
	}
	if r.byTag() {
		t.isStale = true // the revisions need not include the last release
	} else if !s.absent {
		t.commits = append(t.commits, r.history.commit)
	}
	wasDeleted := s.absent && !r.byTag()
	var states []State
	resolved := map[string]*evctl.Schema{} // by commit
	// After an error the states found so far count: a shallow clone with a lock knows only the file's own versions.
	_ = t.walk(ctx, func(moments []moment) error {
		states = nil
		for _, at := range moments {
			text := revisions[at.revision].Schema
			if wasDeleted && !at.isEdit && !r.hadFile(at.commit, text.File) {
				continue
			}
			if resolved[at.commit] == nil {
				resolved[at.commit] = t.resolveAt(ctx, at, text)
			}
			states = append(states, State{resolved[at.commit], at.commit})
		}
		return nil
	})
	return states
}

// mayRefer reports whether a revision may refer to another file. The earlier revisions of a
// version file have not been resolved, so any of them may.
func (s *subject) mayRefer(revision State) bool {
	c := s.closures[revision.Schema]
	return !s.inPlace() || c != nil && c.leadsOut()
}

func (r *Registry) hadFile(commit, file string) bool {
	_, err := fs.Stat(r.at(snapshot{commit: commit}).fsys, file)
	return err == nil
}

// resolveAt resolves a schema among the files of a commit, and adds its references.
func (t *timeline) resolveAt(ctx context.Context, at moment, revision *evctl.Schema) *evctl.Schema {
	s, schema := t.subject, *revision
	if isResolved := at.isEdit && s.closures[revision] != nil && revision != pick(s.versions, 0); !isResolved { // see Registry.resolve
		t.registry.closureAt(ctx, at.commit, s, &schema).fill(&schema)
	}
	for _, ref := range schema.Refs {
		t.addReference(ref.File)
	}
	return &schema
}
