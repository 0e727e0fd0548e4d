package dir

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// A removal is a deleted file that may have held a subject.
type removal struct {
	*git.Removal
	in      *Registry // whose layout was used
	file    string
	subject string // that the layout gives the path today, without a major version
	version string // what stands for the version in the path; empty for a file edited in place
}

// before returns the registry of the last commit that had the file.
func (gone removal) before() *Registry { return gone.in.at(snapshot{gone.Parent, true}) }

// held returns the revisions of every file that held a subject edited in place, oldest first:
// its present file through renames, and the deleted files that it replaces.
func (r *Registry) held(ctx context.Context, s *subject) ([]git.Revision, error) {
	h := r.history
	own, err := h.repo.FirstParentHistory(ctx, h.commit, s.files[0], s.since())
	if err != nil {
		return nil, err
	}
	all, searched := slices.Clone(own), map[string]bool{}
	for places := [][]string{r.editedPlaces()}; len(places) > 0; places = places[1:] {
		removals, err := r.removalsIn(ctx, places[0], s.since())
		if err != nil {
			return nil, err
		}
		for _, gone := range removals {
			if gone.version == "" && (gone.subject == s.name || s.replaces(gone, all)) {
				if all, err = r.join(ctx, s, all, gone); err != nil {
					return nil, err
				}
			}
		}
		for _, at := range all {
			if _, claimed := r.claim(at.Path, false); !claimed && !searched[placeOf(at.Path)] {
				searched[placeOf(at.Path)] = true
				places = append(places, []string{placeOf(at.Path)})
			}
		}
	}
	return r.keepLocked(s, all, own)
}

// placeOf returns what to search for a file and its neighbours, short of the whole repository.
func placeOf(file string) string {
	if folder := path.Dir(file); folder != "." {
		return folder
	}
	return file
}

// editedPlaces returns what to search for the files that are edited in place.
func (r *Registry) editedPlaces() (places []string) {
	for _, m := range r.matchers {
		if m.inPlace && m.captures == nil {
			places = append(places, placeOf(m.Path))
		} else if m.inPlace {
			places = append(places, m.base())
		}
	}
	return places
}

// removalsIn returns the files deleted by the commits that add or delete a file at one of the
// places, newest first.
func (r *Registry) removalsIn(ctx context.Context, places []string, since string) ([]removal, error) {
	places = slices.Compact(slices.Sorted(slices.Values(places)))
	h, key := r.history, [2]string{strings.Join(places, "\n"), since}
	if known, ok := h.removals[key]; ok || len(places) == 0 {
		return known, nil
	}
	line, err := h.commits(ctx, since)
	if err != nil {
		return nil, err
	}
	commits, err := line.Removals(ctx, places)
	if err != nil {
		return nil, err
	}
	var found []removal
	for i, commit := range commits {
		for _, file := range commit.Deleted {
			if c, claimed := r.claim(file, false); claimed {
				found = append(found, removal{&commits[i], r, file, c.legal(c.subject), c.name})
			} else if _, known := schemafile.FormatOf(file); known && !r.layout.Excludes(file) {
				found = append(found, removal{Removal: &commits[i], in: r, file: file})
			}
		}
	}
	h.removals[key] = found
	return found, nil
}

// replaces reports whether the commit that deleted a file added one of the subject's files in
// another folder. The two must be the commit's only pair with that name: see Follow.
func (s *subject) replaces(gone removal, revisions []git.Revision) bool {
	name := path.Base(s.files[0])
	if gone.subject == "" && s.pattern != nil && s.pattern.captures != nil { // the pattern moved as well
		name = strings.TrimPrefix(s.files[0], s.pattern.base()+"/")
	}
	if !endsIn(gone.file, name) || gone.subject != "" && path.Base(gone.subject) != path.Base(s.name) {
		return false
	}
	named := func(files []string) []string {
		return slices.DeleteFunc(slices.Clone(files), func(file string) bool { return !endsIn(file, name) })
	}
	at := slices.IndexFunc(revisions, func(at git.Revision) bool { return at.Commit == gone.Commit })
	return at >= 0 && len(named(gone.Deleted)) == 1 && slices.Equal(named(gone.Added), []string{revisions[at].Path})
}

// endsIn reports whether a path ends in the elements of another, whatever their file endings.
func endsIn(file, tail string) bool {
	file, found := strings.CutSuffix(strings.TrimSuffix(file, path.Ext(file)), strings.TrimSuffix(tail, path.Ext(tail)))
	return found && (file == "" || strings.HasSuffix(file, "/"))
}

// join adds the revisions of a deleted file, unless another file held the subject at that time.
func (r *Registry) join(ctx context.Context, s *subject, revisions []git.Revision, gone removal) (_ []git.Revision, err error) {
	h := r.history
	if h.positions == nil {
		if h.positions, err = git.Positions(ctx, h.repo, h.commit); err != nil {
			h.positions = nil
			return nil, err
		}
	}
	holder := ""
	for _, at := range revisions {
		if h.positions[at.Commit] < h.positions[gone.Commit] {
			holder = at.Path
		}
	}
	if holder == gone.file {
		return revisions, nil
	}
	files, err := git.ReadFiles(h.repo, gone.Parent)
	if err != nil {
		return nil, err
	}
	if _, err := fs.Lstat(files, holder); err == nil || !wasSchema(files, gone) {
		return revisions, nil
	}
	earlier, err := h.repo.FirstParentHistory(ctx, gone.Parent, gone.file, s.since())
	earlier = slices.DeleteFunc(earlier, func(at git.Revision) bool { return slices.Contains(revisions, at) })
	revisions = append(earlier, revisions...)
	slices.SortStableFunc(revisions, func(a, b git.Revision) int { return h.positions[a.Commit] - h.positions[b.Commit] })
	return revisions, err
}

// wasSchema tells a schema from a link, and from a sample or another file of the same name.
func wasSchema(files fs.FS, gone removal) bool {
	if _, isLink := discover.LinkTarget(files, gone.file); isLink {
		return false
	}
	_, known := schemafile.FormatOf(gone.file)
	return known && gone.subject != "" || discover.ContentOf(files, gone.file) == discover.Schema
}

// keepLocked leaves out the revisions of replaced files that would change a number in evctl.lock.
// It records the last replaced file whose numbers the lock does not fix.
func (r *Registry) keepLocked(s *subject, all, own []git.Revision) ([]git.Revision, error) {
	if len(all) == len(own) {
		return all, nil
	}
	var kept []git.Revision
	open, numbered := r.lock.Subjects[s.lockName], map[string]bool{}
	for _, at := range all {
		for len(open) > 0 && r.history.positions[open[0].Commit] <= r.history.positions[at.Commit] {
			numbered[open[0].Digest], open = true, open[1:]
		}
		if !slices.Contains(own, at) {
			raw, err := r.history.repo.Blob(at.Blob)
			if err != nil {
				return nil, err
			}
			switch locked := numbered[digest(resolve.Decode(at.Path, raw))]; {
			case !locked && len(open) > 0:
				continue
			case !locked:
				s.replaced = at.Path
			}
		}
		kept = append(kept, at)
	}
	return kept, nil
}

// Replaced returns a deleted file whose versions count among those of a subject edited in place,
// although git sees no rename and evctl.lock does not list them; or "". The subject must have been read.
func (r *Registry) Replaced(name string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.subjects[name]; s != nil {
		return s.replaced
	}
	return ""
}

// expect adds the subjects that current edits in place and r lacks, so that a restored
// file finds its history.
func (r *Registry) expect(current *Registry) {
	if r.history == nil || r.history.commit == "" {
		return
	}
	for name, s := range current.subjects {
		if s.inPlace() && r.subjects[name] == nil && r.files[s.files[0]] == "" {
			r.subjects[name] = &subject{name: name, lockName: name, spelled: s.spelled, pattern: s.pattern, files: map[int]string{0: s.files[0]}, absent: true}
		}
	}
}
