package dir

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
)

// Follow gives the subjects of r, an earlier state, the names that they have in
// current, where a name changed only because it includes a folder. moves maps old
// paths to new ones. Any other new name is a new subject, unless a deleted file
// held it. Call it before a subject is read.
func (r *Registry) Follow(current *Registry, moves map[string]string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.history != nil {
		current.continueNames(r, moves)
	} else if !r.hasPast {
		p := current.past
		p.unlisted = nil // at another time, such a file may have been no schema
		r.applyPast(p)
	}
	r.followMessages(current, moves)
	renamed := map[*subject]string{}
	for _, s := range r.subjects {
		file := s.anyFile()
		successor := current.subjects[current.files[cmp.Or(moves[file], file)]]
		switch {
		case successor == nil || s.absent || successor.name == s.name:
		case continues(s, successor) && !r.mayBeOtherEvent(s, current, moves[file]):
			renamed[s] = successor.name
		case s.inPlace() && successor.inPlace() && r.subjects[successor.name] == nil:
			s.movedTo = moves[file]
		}
	}
	for s := range renamed {
		delete(r.subjects, s.name)
	}
	order := slices.SortedFunc(maps.Keys(renamed), func(a, b *subject) int { return strings.Compare(a.name, b.name) })
	for _, s := range order {
		if other := r.subjects[renamed[s]]; other == nil || other.absent {
			s.name = renamed[s]
		}
		r.subjects[s.name] = s
		for _, file := range s.files {
			r.files[file] = s.name
		}
		if s.settings != "" {
			r.files[s.settings] = s.name
		}
	}
	r.addAbsentSubjects(current)
}

// mayBeOtherEvent reports whether a file of current may share only boilerplate with a subject. Git sees a rename there too.
func (r *Registry) mayBeOtherEvent(s *subject, current *Registry, file string) bool {
	return s.inPlace() && git.OnlyLookAlike(s.anyFile(), file) && !bytes.Equal(discover.Read(r.fsys, s.anyFile()), discover.Read(current.fsys, file))
}

// Renamed reports whether [Registry.Follow] has given a subject its name.
func (r *Registry) Renamed(name string) bool {
	s := r.subjects[name]
	return s != nil && s.lockName != "" && s.lockName != name
}

// addAbsentSubjects adds the subjects that current edits in place and r lacks, so that a restored
// or renamed file finds the history that it will have after the merge.
func (r *Registry) addAbsentSubjects(current *Registry) {
	if r.history == nil || r.history.commit == "" {
		return
	}
	movedFrom := map[string]string{}
	for _, s := range r.subjects {
		if s.movedTo != "" {
			movedFrom[s.movedTo] = s.files[0]
		}
	}
	for name, s := range current.subjects {
		if s.inPlace() && r.subjects[name] == nil && r.files[s.files[0]] == "" {
			file := cmp.Or(movedFrom[s.files[0]], s.files[0])
			r.subjects[name] = &subject{name: name, lockName: name, spelled: s.spelled, pattern: s.pattern, files: map[int]string{0: file}, absent: true}
		}
	}
}

// continues reports whether two subjects of one file differ in their folders only,
// or are both named after their path.
func continues(before, after *subject) bool {
	byPath := func(s *subject) bool {
		return s.renamed || s.inPlace() && s.pattern != nil && !s.pattern.search && s.pattern.captures == nil && strings.HasPrefix(s.files[0], s.spelled)
	}
	return path.Base(before.name) == path.Base(after.name) || byPath(before) && byPath(after) ||
		(before.renamed || after.renamed) && before.anyFile() == after.anyFile()
}

// Continue numbers the versions of r after those that are published. For a file
// edited in place, the same content is the same version and other content is the
// next one; its published versions become versions of r too. Within a major
// version, published files keep their numbers. Call it once, before a subject is read.
func (r *Registry) Continue(published *Registry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.continueNames(published, nil)
	r.before = published
	r.keepMessages(published)
	r.addRenamed(published)
	for name, s := range r.subjects {
		before := published.subjects[name]
		if before == nil {
			continue
		}
		if s.released = before.released; s.family != "" && before.family != "" {
			s.renumber(before)
		}
	}
}

// addRenamed gives a state from before a rename the subject that the renamed file starts, so that
// the breaks which that file brings along are known to be old.
func (r *Registry) addRenamed(published *Registry) {
	for name, s := range published.subjects {
		if !s.absent || !s.inPlace() || r.subjects[name] != nil {
			continue
		}
		if source := r.subjects[r.files[s.files[0]]]; source != nil && source.movedTo != "" {
			r.subjects[name] = &subject{name: name, lockName: name, spelled: s.spelled, pattern: s.pattern, files: s.files}
		}
	}
}

func (s *subject) renumber(published *subject) {
	files, labels, next := map[int]string{}, map[int]string{}, len(published.files)
	for _, old := range slices.Sorted(maps.Keys(s.files)) {
		number := published.number(s.labels[old])
		if number == 0 {
			next++
			number = next
		}
		files[number], labels[number] = s.files[old], s.labels[old]
	}
	s.files, s.labels = files, labels
}

// number returns the version whose file has a label, or 0. s may be nil.
func (s *subject) number(label string) int {
	if s == nil {
		return 0
	}
	if n, err := strconv.Atoi(label); err == nil && s.labels[n] == label {
		return n
	}
	for n, other := range s.labels {
		if other == label {
			return n
		}
	}
	return 0
}
