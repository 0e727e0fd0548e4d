package dir

import (
	"context"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// byTag reports whether r has a history in which only tagged commits count.
func (r *Registry) byTag() bool { return r.history != nil && r.layout.Tags != "" }

// listReleased records the paths that each version has in the releases. It adds what
// only releases have, such as a file of a release branch.
func (r *Registry) listReleased() {
	for _, file := range r.history.releases.Paths() {
		c, claimed := r.claim(file, false)
		version, isVersion := discover.ParseVersion(c.name)
		_, knownEnding := schemafile.FormatOf(file)
		_, isUnused := r.unused[file]
		name, present := r.files[file]
		if !present {
			name = discover.LineName(c.subject, version)
		}
		s := r.subjects[name]
		switch {
		case !claimed || isUnused || c.name != "" && !isVersion:
			continue
		case !present && !knownEnding && c.name != path.Base(file):
			continue
		case s == nil:
			s = r.addSubject(name, []member{{c, version}})
			s.absent = true
		case s.inPlace() != (c.name == ""):
			continue
		}
		number := s.addVersion(file, version)
		if s.released == nil {
			s.released = map[int][]string{}
		}
		s.released[number] = append(s.released[number], file)
	}
}

// addVersion returns the number of a version, after adding its file if the subject lacks it; 0 for a file edited in place.
func (s *subject) addVersion(file string, version discover.Version) int {
	number := s.number(version.String())
	if number != 0 || s.inPlace() {
		return number
	}
	if number = len(s.files) + 1; version.Plain() {
		number = version.Parts[0]
	}
	if s.files == nil {
		s.files, s.labels = map[int]string{}, map[int]string{}
	}
	s.files[number], s.labels[number] = file, version.String()
	return number
}

// shipped returns the file of a version in each release that has it; version 0 is a file
// edited in place. A tag on the change itself cannot replace a released version file.
func (r *Registry) shipped(ctx context.Context, s *subject, version int) ([]git.Revision, error) {
	h := r.history
	commits, err := h.releasesSince(ctx, s)
	if err != nil {
		return nil, err
	}
	paths := []string{s.files[version]}
	if s.inPlace() || len(s.released[version]) == 0 { // the file may have moved
		revisions, err := r.committed(ctx, s, version)
		if err != nil {
			return nil, err
		}
		for _, revision := range slices.Backward(revisions) {
			if s.inPlace() || path.Base(revision.Path) == path.Base(paths[0]) {
				paths = append(paths, revision.Path)
			}
		}
	}
	paths = slices.Compact(append(paths, s.released[version]...))
	var found []git.Revision
	lock := r.lock.Subjects[s.lockName]
	for _, commit := range commits {
		if len(lock) > 0 && lock[0].Commit == commit && s.inPlace() && s.message == nil { // a former path must not shift locked numbers
			found = slices.DeleteFunc(found, func(at git.Revision) bool { return at.Path != lock[0].Path })
		}
		at := slices.IndexFunc(paths, func(file string) bool { return h.releases.Blob(commit, file) != "" })
		if at >= 0 {
			found = append(found, git.Revision{Commit: commit, Path: paths[at], Blob: h.releases.Blob(commit, paths[at])})
		}
	}
	earlier := slices.DeleteFunc(slices.Clone(found), func(at git.Revision) bool { return h.releases.Pending[at.Commit] })
	if !s.inPlace() && len(earlier) > 0 {
		return earlier, nil
	}
	return found, nil
}

// releasesSince returns the releases that count for a subject.
func (h *history) releasesSince(ctx context.Context, s *subject) (commits []string, err error) {
	switch since := s.since(); {
	case h.releases == nil:
		return nil, h.unknown
	case since == "" || !s.inPlace():
		return h.releases.Commits, nil
	case h.since[since] == nil:
		h.since[since], err = h.releases.Since(ctx, since)
	}
	return h.since[s.since()], err
}

// loadReleased returns the version files that some release has, each as the last one has it.
func (r *Registry) loadReleased(ctx context.Context, s *subject, numbers []int) ([]*evctl.Schema, error) {
	versions := []*evctl.Schema{}
	for _, number := range numbers {
		shipped, err := r.shipped(ctx, s, number)
		if err != nil {
			return nil, err
		}
		if len(shipped) == 0 {
			continue
		}
		state, err := r.revision(s, number, shipped[len(shipped)-1])
		if err != nil {
			return nil, err
		}
		versions, s.revisions = append(versions, state.Schema), append(s.revisions, state)
	}
	return versions, nil
}

// releasesTouching returns the releases that have a version, and in which one of the files
// differs from the one before; then the last that has it.
func (r *Registry) releasesTouching(ctx context.Context, s *subject, version int, files []string) (commits []string, err error) {
	shipped, err := r.shipped(ctx, s, version)
	releases := r.history.releases
	for i, now := range shipped {
		differs := func(file string) bool {
			return releases.Blob(now.Commit, file) != releases.Blob(shipped[i-1].Commit, file)
		}
		if i == 0 || i == len(shipped)-1 || slices.ContainsFunc(files, differs) {
			commits = append(commits, now.Commit)
		}
	}
	return commits, err
}

// isDraft reports whether only releases are published, and none has a version of a subject.
// An empty label stands for any version.
func isDraft(ctx context.Context, published evctl.Source, name, label string) bool {
	r, ok := published.(*Registry)
	if !ok || !r.byTag() {
		return false
	}
	versions, err := r.Versions(ctx, name)
	return err == nil && (len(versions) == 0 || label != "" && exactly(versions, r.subjects[name].number(label)) == nil)
}
