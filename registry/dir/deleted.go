package dir

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
)

// deletedFiles returns the deleted files that stood for a version or an alias of a subject,
// newest first, as far as the clone has them. The subject may belong to another registry.
func (r *Registry) deletedFiles(ctx context.Context, s *subject) ([]removal, error) {
	if r.history == nil || r.history.commit == "" {
		return nil, nil
	}
	place := ""
	if s.inPlace() && s.pattern != nil {
		place = s.pattern.base()
	}
	removals, known := r.history.deleted[place]
	if !known {
		var err error
		if removals, err = r.deletedVersions(ctx, place, ""); err != nil && !errors.As(err, new(*git.Error)) { // version files need no history
			return nil, err
		}
		r.history.deleted[place] = removals
	}
	return slices.DeleteFunc(slices.Clone(removals), func(gone removal) bool { return gone.subject != cmp.Or(s.family, s.name) }), nil
}

// deletedVersions returns the files that were deleted where the layout has version files, or at
// one more place, newest first. It follows the layout's folders through their moves, but for those
// of the commit followed, which the layout has already.
func (r *Registry) deletedVersions(ctx context.Context, more, followed string) ([]removal, error) {
	places := []string{more}
	if r.layout.Dir != "" {
		places = append(places, r.layout.root())
	}
	for _, m := range r.matchers {
		if !m.inPlace {
			places = append(places, m.base())
		}
	}
	removals, err := r.removalsIn(ctx, slices.DeleteFunc(places, func(place string) bool { return place == "" }), "")
	moves, seen := make([][]move, len(removals)), map[move]bool{}
	for i, gone := range slices.Backward(removals) { // only the first files that come to a folder can be its move
		if gone.Commit != followed && (i == 0 || removals[i-1].Removal != gone.Removal) {
			for _, m := range r.movesOf(gone.Removal) {
				if !seen[m] {
					moves[i], seen[m] = append(moves[i], m), true
				}
			}
		}
	}
	for i, gone := range removals {
		if moves[i] == nil {
			continue
		}
		if layout, moved := gone.before().layoutBefore(moves[i]); moved {
			then, err := Published(ctx, r.history.repo, gone.Commit, layout)
			if err != nil {
				return nil, err
			}
			earlier, err := then.deletedVersions(ctx, more, gone.Commit)
			return slices.Concat(removals[:i], earlier), err
		}
	}
	return removals, err
}

// A move replaces the start of paths. Each part is empty or ends in a slash.
type move struct{ from, to string }

// movesOf returns the moves by which a commit may have brought version files to the layout's folders.
func (r *Registry) movesOf(commit *git.Removal) (moves []move) {
	seen := map[*matcher]bool{}
	for _, added := range commit.Added {
		c, claimed := r.claim(added, false)
		if !claimed || c.name == "" || seen[c.pattern] {
			continue
		}
		best := move{to: added}
		for _, deleted := range commit.Deleted {
			if m := between(deleted, added); len(m.to) < len(best.to) {
				best = m
			}
		}
		if best.to != added {
			moves, seen[c.pattern] = append(moves, best), true
		}
	}
	return moves
}

// between returns two paths without the elements in which they both end.
func between(from, to string) move {
	for from != "" && to != "" && path.Base(from) == path.Base(to) {
		from, _ = path.Split(strings.TrimSuffix(from, "/"))
		to, _ = path.Split(strings.TrimSuffix(to, "/"))
	}
	return move{from, to}
}

// back returns the path of a file or folder before the move.
func (m move) back(name string) string {
	if rest, below := strings.CutPrefix(name+"/", m.to); below && name != "" {
		return path.Clean(m.from + rest)
	}
	return name
}

// layoutBefore returns the layout of r, the state before some moves, with the former paths of
// those folders that hold no versions yet, and whether there are any.
func (r *Registry) layoutBefore(moves []move) (Layout, bool) {
	layout := r.layout
	for _, m := range moves {
		for _, matcher := range r.matchers {
			p := matcher.Pattern
			if p.Path, p.Root = m.back(p.Path), m.back(p.Root); !matcher.matched && !matcher.inPlace && !slices.Contains(layout.Patterns, p) {
				layout.Patterns = append(slices.Clip(layout.Patterns), p)
			}
		}
		if _, err := fs.Stat(r.fsys, layout.root()); err != nil && layout.Dir != "" {
			former := m.back(layout.root())
			layout.Dir, layout.Name = path.Dir(former), path.Base(former)
		}
	}
	return layout, layout.root() != r.layout.root() || len(layout.Patterns) > len(r.layout.Patterns)
}
