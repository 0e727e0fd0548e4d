package dir

import (
	"context"
	"path"
	"path/filepath"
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
		s.states = r.distinct(r.resolvedStates(ctx, s, 0, s.revisions))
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
	return slices.CompactFunc(r.resolvedStates(ctx, s, version, states), func(a, b State) bool { return a.Same(b.Schema) }), nil
}

// distinct keeps each content once, where its last unbroken run began.
func (r *Registry) distinct(all []State) []State {
	keys := make([]string, len(all))
	for i, state := range all {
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
	for i := len(all) - 1; i >= 0; i-- {
		state := all[i]
		for i > 0 && keys[i-1] == keys[i] {
			i--
		}
		state.Commit = all[i].Commit
		if !seen[keys[i]] {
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
		other := b.Refs[name]
		if other == nil {
			other = movedRef(a.Schema, ref, b)
		}
		if other == nil || !registry.Same(ref, other) {
			return false
		}
	}
	return true
}

// movedRef returns the reference of moved that lies where ref lies from referrer, or nil.
// The name of a relative reference changes when both files move.
func movedRef(referrer, ref, moved *evctl.Schema) *evctl.Schema {
	way, err := filepath.Rel(path.Dir(referrer.File), ref.File)
	for _, other := range moved.Refs {
		if err == nil && other.File == path.Join(path.Dir(moved.File), filepath.ToSlash(way)) {
			return other
		}
	}
	return nil
}
