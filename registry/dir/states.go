package dir

import (
	"context"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry"
)

// A State is a schema, with everything that it refers to, as it was published.
type State struct {
	*evctl.Schema
	// Commit introduced the state. For a version that is a file of its own, it is the
	// last release that has the file, or empty. It is empty for content that is not published.
	Commit string
}

// States returns what events of a subject may have been written with, oldest first.
// Where versions are files, these are the versions. A file edited in place has a
// state for each distinct content of itself and the files that it refers to, placed
// where it was last in force; a change of those files alone keeps the version number.
func (r *Registry) States(ctx context.Context, name string) ([]State, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, err := r.whole(ctx, name)
	if err != nil {
		return nil, err
	}
	if s.states != nil {
		return slices.Clone(s.states), nil
	}
	switch {
	case s.revisions != nil && !s.inPlace():
		s.states = slices.Clone(s.revisions)
	case s.revisions != nil:
		s.states = r.distinct(r.timeline(ctx, s, 0, s.revisions))
	case s.current != nil && r.before != nil:
		published, err := r.before.States(ctx, name)
		if err != nil {
			return nil, err
		}
		s.states = append(published, State{Schema: s.current})
		if last := len(published) - 1; last >= 0 && published[last].Same(s.current) {
			s.states = append(published[:last], State{s.current, published[last].Commit})
		}
	default:
		for _, v := range s.versions {
			s.states = append(s.states, State{Schema: v})
		}
	}
	for i, state := range s.states {
		s.states[i].Schema = s.marked(state.Schema)
	}
	return slices.Clone(s.states), nil
}

// Revisions returns the states that a published version has had, oldest first. A version
// file has several if that file, or one that it refers to, was edited in spite of the gate.
func (r *Registry) Revisions(ctx context.Context, name string, version int) ([]State, error) {
	if r.InPlace(name) || r.history == nil {
		states, err := r.States(ctx, name)
		return slices.DeleteFunc(states, func(s State) bool { return s.Version != version }), err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s, err := r.whole(ctx, name)
	if err != nil || s.files[version] == "" {
		return nil, err
	}
	revisions, err := r.revisionsOf(ctx, s, version)
	if err != nil {
		return nil, err
	}
	states := make([]State, len(revisions))
	for i, revision := range revisions {
		if states[i], err = r.revision(s, version, revision); err != nil {
			return nil, err
		}
	}
	return slices.CompactFunc(r.timeline(ctx, s, version, states), func(a, b State) bool { return a.Same(b.Schema) }), nil
}

// timeline resolves a file at each commit that changed it or a file that it refers to.
func (r *Registry) timeline(ctx context.Context, s *subject, version int, revisions []State) []State {
	own := map[string]*evctl.Schema{} // by commit
	files := map[string]bool{}
	var commits []string
	refers := false
	for _, revision := range revisions {
		own[revision.Commit], files[revision.File] = revision.Schema, true
		commits = append(commits, revision.Commit)
		c := s.closures[revision.Schema]
		refers = refers || c != nil && c.leadsOut() || !s.inPlace()
	}
	if !refers {
		return revisions
	}
	if !r.byTag() && !s.absent {
		commits = append(commits, r.history.commit)
	}
	resolved := map[string]*evctl.Schema{} // by commit
	for first := true; ; first = false {
		known := len(files)
		var states []State
		var text *evctl.Schema
		for _, commit := range commits {
			if own[commit] != nil {
				text = own[commit]
			}
			if own[commit] == nil && s.absent && !r.byTag() && !r.had(commit, text.File) {
				continue
			}
			if resolved[commit] == nil {
				resolved[commit] = r.stateAt(ctx, s, text, commit, files)
			}
			states = append(states, State{resolved[commit], commit})
		}
		if len(files) == known && !(first && r.byTag()) {
			return states
		}
		later, err := r.touching(ctx, s, version, commits[0], slices.Sorted(maps.Keys(files)))
		if err != nil || !containsAll(later, own) {
			return states // a shallow clone with a lock knows only the file's own versions
		}
		commits = later
	}
}

// had reports whether a commit has a file.
func (r *Registry) had(commit, file string) bool {
	_, err := fs.Stat(r.at(snapshot{commit: commit}).fsys, file)
	return err == nil
}

// touching returns the first published commit, those that change one of the files, and the last.
func (r *Registry) touching(ctx context.Context, s *subject, version int, first string, files []string) ([]string, error) {
	if r.byTag() {
		return r.releasesTouching(ctx, s, version, files)
	}
	tip, since := r.history.commit, ""
	if s.inPlace() {
		since = s.since()
	}
	later, err := r.history.touching(ctx, files, first, since)
	return slices.Concat([]string{first}, later, []string{tip}), err
}

// containsAll reports whether commits holds every key of own.
func containsAll(commits []string, own map[string]*evctl.Schema) bool {
	missing := maps.Clone(own)
	for _, commit := range commits {
		delete(missing, commit)
	}
	return len(missing) == 0
}

// stateAt resolves a text among the files of a commit, and adds these to files.
func (r *Registry) stateAt(ctx context.Context, s *subject, text *evctl.Schema, commit string, files map[string]bool) *evctl.Schema {
	state := *text
	state.Refs = r.closureAt(ctx, commit, s, &state).refs
	for _, ref := range state.Refs {
		files[ref.File] = true
	}
	if len(state.Refs) == 0 {
		state.Refs = nil
	}
	return &state
}

// distinct keeps each content once, where its last unbroken run began.
func (r *Registry) distinct(timeline []State) []State {
	keys := make([]string, len(timeline))
	for i, state := range timeline {
		parts := []string{strconv.Itoa(state.Version)}
		for _, ref := range state.Refs {
			if len(ref.Text) > 0 {
				parts = append(parts, r.digestOf(ref))
			}
		}
		slices.Sort(parts[1:])
		keys[i] = strings.Join(parts, " ")
	}
	var states []State
	seen := map[string]bool{}
	for i := len(timeline) - 1; i >= 0; i-- {
		state := timeline[i]
		for i > 0 && keys[i-1] == keys[i] {
			i--
		}
		if state.Commit = timeline[i].Commit; !seen[keys[i]] {
			seen[keys[i]] = true
			states = append(states, state)
		}
	}
	slices.Reverse(states)
	return states
}

// Same reports whether a schema says what the state says, also through its references.
func (a State) Same(b *evctl.Schema) bool {
	if !registry.Same(a.Schema, b) || a.Message != b.Message || len(a.Refs) != len(b.Refs) {
		return false
	}
	for name, ref := range a.Refs {
		if other := b.Refs[name]; other == nil || !registry.Same(ref, other) {
			return false
		}
	}
	return true
}
