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
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A fileLineage collects the files in which a subject edited in place has lived. Version numbers depend on its rules.
type fileLineage struct {
	history   *history
	commits   git.History // from where the subject's versions count
	subject   *subject
	revisions []git.Revision // oldest first
	rivals    []removal      // deleted files that claimed the subject's name beside its own file
}

// inPlaceRevisions returns the revisions of every file that held a subject edited in place, oldest
// first: its present file through renames, and the deleted files that the present one replaces.
func (r *Registry) inPlaceRevisions(ctx context.Context, s *subject) ([]git.Revision, error) {
	commits, err := r.history.commits(ctx, s.since())
	if err != nil {
		return nil, err
	}
	places := r.editedPlaces()
	if s.absent && s.isUnlisted() {
		places = append(places, git.PlaceOf(s.files[0]))
	}
	if err := commits.Preload(ctx, places); err != nil {
		return nil, err
	}
	own, err := commits.Revisions(ctx, s.files[0])
	if err != nil {
		return nil, err
	}
	l := &fileLineage{history: r.history, commits: commits, subject: s, revisions: slices.Clone(own)}
	if err := l.trace(ctx, r, places); err != nil {
		return nil, err
	}
	return l.agreeingWith(r.lock.Subjects[s.lockName], own)
}

// trace considers the deleted files, newest first: those of the commits that edit the
// places, and then those of each folder outside the layout that the lineage leads to.
func (l *fileLineage) trace(ctx context.Context, r *Registry, places []string) error {
	queued := map[string]bool{}
	for queue := [][]string{places}; len(queue) > 0; queue = queue[1:] {
		removals, err := r.removalsIn(ctx, queue[0], l.subject.since())
		if err != nil {
			return err
		}
		for _, gone := range removals {
			if err := l.consider(ctx, gone); err != nil {
				return err
			}
		}
		for _, revision := range l.revisions {
			place := git.PlaceOf(revision.Path)
			if _, inLayout := r.claim(revision.Path, false); !inLayout && !queued[place] {
				queued[place] = true
				queue = append(queue, []string{place})
			}
		}
	}
	return nil
}

func (l *fileLineage) consider(ctx context.Context, gone removal) error {
	if gone.version != "" {
		return nil
	}
	if l.replaces(ctx, gone) || l.subject.isUnlisted() && gone.file == l.subject.files[0] {
		return l.add(ctx, gone)
	}
	if gone.subject != l.subject.name {
		return nil
	}
	if isRivals, err := l.belongsToRival(ctx, gone); isRivals || err != nil {
		return err
	}
	return l.add(ctx, gone)
}

// belongsToRival reports whether a deleted file is in the past of a rival: it was gone before the
// subject's first file came, and the rival had the name by then.
func (l *fileLineage) belongsToRival(ctx context.Context, gone removal) (bool, error) {
	positions := l.history.positions // add has read them if there are rivals
	if len(l.rivals) == 0 || positions[gone.Commit] > positions[l.revisions[0].Commit] {
		return false, nil
	}
	for _, rival := range l.rivals {
		revisions, err := l.commits.Before(rival.Step).Revisions(ctx, rival.file)
		if err != nil {
			return false, err
		}
		hadName := func(revision git.Revision) bool {
			return positions[revision.Commit] < positions[l.revisions[0].Commit] && path.Base(revision.Path) == path.Base(rival.file)
		}
		if slices.ContainsFunc(revisions, hadName) {
			return true, nil
		}
	}
	return false, nil
}

// replaces reports whether a deleted file is one of the subject's files before a move that also rewrote the file.
func (l *fileLineage) replaces(ctx context.Context, gone removal) bool {
	at := slices.IndexFunc(l.revisions, func(revision git.Revision) bool { return revision.Commit == gone.Commit })
	s := l.subject
	if at < 0 || gone.subject != "" && path.Base(gone.subject) != path.Base(s.name) {
		return false
	}
	name := path.Base(s.files[0])
	patternMoved := gone.subject == "" && !s.claim.IsFound && s.pattern != nil && s.pattern.captures != nil
	if patternMoved {
		name = strings.TrimPrefix(s.files[0], s.pattern.base()+"/")
	}
	if !endsIn(gone.file, name) {
		return false
	}
	to := gone.Moves(ctx, l.history.repo)[gone.file]
	isNamesake := func(file string) bool { return file != gone.file && file != l.revisions[at].Path && endsIn(file, name) }
	// In a split, git follows a copy with another name.
	isSplit := to != "" && !endsIn(to, path.Base(name)) && !slices.ContainsFunc(slices.Concat(gone.Deleted, gone.Added), isNamesake)
	return to == l.revisions[at].Path || isSplit || l.wasListed(gone)
}

// wasListed reports whether an entry gave a deleted file the subject. Only that entry relates
// two files named schema.json in different folders.
func (l *fileLineage) wasListed(gone removal) bool {
	files, err := git.ReadFiles(l.history.repo, gone.Parent)
	return err == nil && slices.ContainsFunc(gone.in.layout.setting(files, "schemas").Items(), func(entry yamldoc.Node) bool {
		return entry.Get("subject").Text() == l.subject.name && endsIn(gone.file, path.Clean(entry.Get("path").Text()))
	})
}

// endsIn reports whether a path ends in the elements of another, whatever their file endings.
func endsIn(file, tail string) bool {
	file = strings.TrimSuffix(file, path.Ext(file))
	tail = strings.TrimSuffix(tail, path.Ext(tail))
	folder, found := strings.CutSuffix(file, tail)
	return found && (folder == "" || strings.HasSuffix(folder, "/"))
}

// add adds the revisions of a deleted file, unless another file held the subject at that time.
func (l *fileLineage) add(ctx context.Context, gone removal) error {
	positions, err := l.history.commitPositions(ctx)
	if err != nil {
		return err
	}
	holder := ""
	for _, revision := range l.revisions {
		if positions[revision.Commit] < positions[gone.Commit] {
			holder = revision.Path
		}
	}
	if holder == gone.file {
		return nil
	}
	files, err := git.ReadFiles(l.history.repo, gone.Parent)
	if err != nil {
		return err
	}
	if !wasSchema(files, gone) {
		return nil
	}
	if _, err := fs.Lstat(files, holder); err == nil {
		l.rivals = append(l.rivals, gone)
		return nil
	}
	earlier, err := l.commits.Before(gone.Step).Revisions(ctx, gone.file)
	if err != nil {
		return err
	}
	earlier = slices.DeleteFunc(earlier, func(revision git.Revision) bool { return slices.Contains(l.revisions, revision) })
	l.revisions = append(earlier, l.revisions...)
	slices.SortStableFunc(l.revisions, func(a, b git.Revision) int { return positions[a.Commit] - positions[b.Commit] })
	return nil
}

// wasSchema tells a schema from a link, and from a sample or another file of the same name.
func wasSchema(files fs.FS, gone removal) bool {
	if _, isLink := discover.LinkTarget(files, gone.file); isLink {
		return false
	}
	_, known := schemafile.FormatOf(gone.file)
	return known && gone.subject != "" || discover.ContentOf(files, gone.file) == discover.Schema
}

// agreeingWith returns the revisions, without those of replaced files that would change a number in
// evctl.lock. It records in the subject the last replaced file whose numbers the lock does not fix.
// own are the revisions of the present file.
func (l *fileLineage) agreeingWith(lock []locked, own []git.Revision) ([]git.Revision, error) {
	if len(l.revisions) == len(own) {
		return l.revisions, nil
	}
	positions := l.history.positions // add has read them
	var kept []git.Revision
	numbered := map[string]bool{} // the digests that the lock has up to the revision
	for _, revision := range l.revisions {
		for len(lock) > 0 && positions[lock[0].Commit] <= positions[revision.Commit] {
			numbered[lock[0].Digest] = true
			lock = lock[1:]
		}
		if slices.Contains(own, revision) || len(lock) > 0 && lock[0].Path == revision.Path && lock[0].Blob == revision.Blob { // a tag may be on a later commit
			kept = append(kept, revision)
			continue
		}
		raw, err := l.history.repo.Blob(revision.Blob)
		if err != nil {
			return nil, err
		}
		switch {
		case numbered[digest(resolve.Decode(revision.Path, raw))]:
			kept = append(kept, revision)
		case len(lock) == 0: // no later number can shift
			kept = append(kept, revision)
			l.subject.replaced = revision.Path
		}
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
