package dir

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/text/pathpattern"
)

// A FormerLayout is a layout that a branch had up to a commit.
//
// Deprecated: Only evctl check needs it. Use package ci to run the check.
type FormerLayout struct {
	Layout, Next     Layout // Next replaced it
	Last, ReplacedBy string // the commit, and its successor
}

// Recall names the layouts that the branch had earlier, newest first, so that a subject's deleted
// versions are found after a move of its folder. former is called at most once, if a change adds a version.
//
// Deprecated: Only evctl check needs it. Use package ci to run the check.
func (r *Registry) Recall(former func() ([]FormerLayout, error)) {
	r.history.dropped = sync.OnceValues(func() (dropped []*droppedPlaces, _ error) {
		layouts, err := former()
		for _, then := range layouts {
			if (&Registry{layout: then.Layout}).compileLayout() != nil {
				continue // it was never in force
			}
			if d := then.Layout.without(then.Next).without(r.layout); d.Dir != "" || len(d.Patterns) > 0 {
				dropped = append(dropped, &droppedPlaces{Layout: d, end: git.Removal{Step: git.Step{Commit: then.ReplacedBy, Parent: then.Last}}})
			}
		}
		return dropped, err
	})
}

// without returns the layout without the places that another has too.
func (l Layout) without(other Layout) Layout {
	if other.Dir != "" && other.root() == l.root() {
		l.Dir = ""
	}
	kept := map[[2]string]bool{}
	for _, p := range other.Patterns {
		kept[[2]string{p.Path, p.Subject}] = true
	}
	l.Patterns, l.Tags = slices.DeleteFunc(slices.Clone(l.Patterns), func(p Pattern) bool { return kept[[2]string{p.Path, p.Subject}] }), ""
	l.Search, l.ignoresLock = "", true
	return l
}

// droppedPlaces are the places that one commit took out of the layout.
type droppedPlaces struct {
	Layout
	end      git.Removal // that commit
	registry *Registry   // at the last commit that had them; opened when needed
}

// deletedFiles returns the deleted files that stood for a version or an alias of a subject,
// newest first, as far as the clone has them. The subject may belong to another registry.
// A file at a place that left the layout counts as deleted.
func (r *Registry) deletedFiles(ctx context.Context, s *subject) ([]removal, error) {
	if r.history == nil || r.history.commit == "" {
		return nil, nil
	}
	name := cmp.Or(s.family, s.name)
	var places []string
	if s.inPlace() && s.pattern != nil {
		places = append(places, s.pattern.base())
	}
	removals, err := r.removalsOf(ctx, name, places)
	if err != nil || r.history.dropped == nil {
		return removals, err
	}
	dropped, err := r.history.dropped()
	if err != nil {
		return nil, err
	}
	for _, d := range dropped {
		if !d.mayHold(name) {
			continue
		}
		earlier, err := d.removalsOf(ctx, r.history.repo, s)
		if err != nil {
			return nil, err
		}
		removals = append(removals, earlier...)
	}
	return removals, nil
}

// mayHold reports whether the places can give a subject the name.
func (d *droppedPlaces) mayHold(name string) bool {
	mayGiveName := func(p Pattern) bool {
		return p.Subject == "" || p.Subject == name || len(pathpattern.Names(p.Subject)) > 0
	}
	return d.Dir != "" || slices.ContainsFunc(d.Patterns, mayGiveName)
}

// removalsOf returns the files that a subject had when the places were dropped, and then those deleted earlier.
func (d *droppedPlaces) removalsOf(ctx context.Context, repo *git.Repo, s *subject) (removals []removal, err error) {
	if d.registry == nil {
		d.registry, err = Published(ctx, repo, d.end.Parent, d.Layout)
		if err != nil {
			return nil, err
		}
	}
	then := d.registry
	name := cmp.Or(s.family, s.name)
	if last := then.subjects[s.name]; last != nil {
		for _, version := range slices.Sorted(maps.Keys(last.files)) {
			c, _ := then.claim(last.files[version], false)
			removals = append(removals, removal{&d.end, then, c.file, name, c.name})
		}
	}
	earlier, err := then.removalsOf(ctx, name, then.editedPlaces())
	return append(removals, earlier...), err
}

// removalsOf searches the places of version files, and some more.
func (r *Registry) removalsOf(ctx context.Context, subject string, places []string) ([]removal, error) {
	all, err := r.removalsIn(ctx, append(places, r.versionPlaces()...), "")
	if errors.As(err, new(*git.Error)) { // version files need no history
		return nil, nil
	}
	return slices.DeleteFunc(slices.Clone(all), func(gone removal) bool { return gone.subject != subject }), err
}
