package dir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// history is where files edited in place have their versions.
type history struct {
	repo    *git.Repo
	commit  string
	earlier map[snapshot]*Registry // nil if it cannot be read
	listed  int                    // files in earlier

	removals  map[[2]string][]removal // by place and since: see removalsIn
	removedBy map[string][]removal    // by commit
	positions map[string]int          // see commitPositions

	dropped func() ([]*droppedPlaces, error) // see Recall; may be nil

	releases *git.Releases       // with Layout.Tags; nil if they are not known
	unknown  error               // why not
	since    map[string][]string // by ref: the releases from there on
}

func newHistory(repo *git.Repo, commit string) *history {
	return &history{
		repo:      repo,
		commit:    commit,
		earlier:   map[snapshot]*Registry{},
		removals:  map[[2]string][]removal{},
		removedBy: map[string][]removal{},
		since:     map[string][]string{},
	}
}

// commitPositions numbers the commits of the whole first-parent history from 1, oldest first.
func (h *history) commitPositions(ctx context.Context) (map[string]int, error) {
	if h.positions != nil {
		return h.positions, nil
	}
	commits, err := h.commits(ctx, "")
	if err != nil {
		return nil, err
	}
	h.positions, err = commits.Positions(ctx)
	return h.positions, err
}

// commits returns the first-parent history since a ref, which may be empty.
func (h *history) commits(ctx context.Context, since string) (git.History, error) {
	return git.HistoryOf(ctx, h.repo, h.commit, since)
}

// touching returns the commits after first that edit one of the files, oldest first.
// since only shortens the search, so a clone may lack that ref.
func (h *history) touching(ctx context.Context, files []string, first, since string) ([]string, error) {
	commits, err := h.commits(ctx, since)
	if err != nil {
		commits, err = h.commits(ctx, "")
	}
	if err != nil {
		return nil, err
	}
	return commits.Touching(ctx, files, first)
}

// revisionsOf returns the published contents of a version's file, oldest first; version 0
// is a file edited in place.
func (r *Registry) revisionsOf(ctx context.Context, s *subject, version int) ([]git.Revision, error) {
	if s.message != nil {
		return r.messageRevisions(ctx, s)
	}
	if r.byTag() {
		shipped, err := r.shipped(ctx, s, version)
		return slices.CompactFunc(shipped, func(a, b git.Revision) bool { return a.Path == b.Path && a.Blob == b.Blob }), err
	}
	return r.committed(ctx, s, version)
}

// committed returns the revisions of a version's file on the first-parent history.
func (r *Registry) committed(ctx context.Context, s *subject, version int) ([]git.Revision, error) {
	if s.inPlace() {
		return r.inPlaceRevisions(ctx, s)
	}
	return r.history.repo.FirstParentHistory(ctx, r.history.commit, s.files[version], "")
}

// revision reads a file of a commit as a version, without its references.
func (r *Registry) revision(s *subject, version int, at git.Revision) (State, error) {
	if s.message != nil {
		return r.messageAt(s, at)
	}
	raw, err := r.history.repo.Blob(at.Blob)
	if err != nil {
		return State{}, err
	}
	return State{r.schema(s, version, resolve.Decode(at.Path, raw)), at.Commit}, nil
}

// loadInPlace returns the versions of a file that is edited in place.
func (r *Registry) loadInPlace(ctx context.Context, s *subject) ([]*evctl.Schema, error) {
	if r.history != nil {
		return r.loadHistory(ctx, s)
	}
	d := r.content(s, 0)
	if d == nil {
		return []*evctl.Schema{}, nil // see Unchecked
	}
	if d.Err != nil {
		s.report(unreadable(s.files[0], d.Err))
		return []*evctl.Schema{}, nil
	}
	s.current = r.schema(s, 0, d.Schema)
	s.current.Version = r.lock.number(s.current)
	if r.before == nil {
		return []*evctl.Schema{s.current}, nil
	}
	return r.continued(ctx, s, s.current)
}

// loadHistory numbers the distinct contents of a file in the order of their first
// appearance, and records every revision.
func (r *Registry) loadHistory(ctx context.Context, s *subject) ([]*evctl.Schema, error) {
	revisions, err := r.revisionsOf(ctx, s, 0)
	if err != nil {
		revisions = r.lock.revisions(s.lockName)
		if isIncomplete(err) && len(revisions) == 0 && r.Provisional(s.name) { // the clone sufficed before the search
			return r.loadTip(s), nil
		}
		if !isIncomplete(err) || len(revisions) == 0 {
			return nil, fmt.Errorf("versions of %s: %w", s.name, err)
		}
	}
	versions := []*evctl.Schema{}
	numbers := map[string]int{} // by digest
	for _, revision := range revisions {
		state, missing := r.revision(s, 0, revision)
		if missing != nil { // the lack of history, if there is one, says more
			return nil, fmt.Errorf("versions of %s: %w", s.name, cmp.Or(err, missing))
		}
		version := state.Schema
		form := r.digestOf(version)
		if numbers[form] == 0 {
			versions = append(versions, version)
			numbers[form] = len(versions)
		}
		version.Version = numbers[form]
		s.revisions = append(s.revisions, state)
	}
	return versions, nil
}

// loadTip takes the published commit's content as a subject's only version.
func (r *Registry) loadTip(s *subject) []*evctl.Schema {
	d := r.content(s, 0)
	if s.absent || d == nil || d.Err != nil {
		return []*evctl.Schema{}
	}
	version := r.schema(s, 0, d.Schema)
	version.Version = 1
	s.revisions = []State{{Schema: version, Commit: r.history.commit}}
	return []*evctl.Schema{version}
}

// ReadHistories reads the histories of many subjects, and of the Protobuf files that they
// import, with one run of git instead of one each. Errors are reported when a subject is read.
func (r *Registry) ReadHistories(ctx context.Context, subjects []string) {
	if r.before != nil {
		r.before.ReadHistories(ctx, subjects)
	}
	if r.history == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	places := map[string][]string{} // by the ref from which versions count
	for _, name := range subjects {
		s := r.subjects[name]
		if s == nil || !s.inPlace() || s.versions != nil {
			continue
		}
		since := s.since()
		if places[since] == nil {
			places[since] = r.editedPlaces()
		}
		places[since] = append(places[since], r.importedFiles(ctx, s)...)
	}
	for since, paths := range places {
		_ = r.history.repo.ReadHistories(ctx, r.history.commit, paths, since)
	}
}

// importedFiles returns what a Protobuf file edited in place imports, also indirectly.
func (r *Registry) importedFiles(ctx context.Context, s *subject) []string {
	if !resolve.IsProto(s.files[0]) {
		return nil
	}
	document := r.document(s.files[0])
	if document.Err != nil {
		return nil
	}
	var files []string
	for _, ref := range r.closure(ctx, s, document.Schema).refs {
		files = append(files, ref.File)
	}
	return files
}

// isIncomplete reports whether git lacks history that evctl.lock may replace.
func isIncomplete(err error) bool {
	var lacks *git.Error
	return errors.As(err, &lacks) && (lacks.Missing == git.FullHistory || lacks.Missing == git.Ref)
}

// continued joins the published versions of a file with its current content.
func (r *Registry) continued(ctx context.Context, s *subject, current *evctl.Schema) ([]*evctl.Schema, error) {
	before, err := r.before.Versions(ctx, s.name)
	if err != nil || len(before) == 0 {
		return []*evctl.Schema{current}, err
	}
	s.inherited = before
	form := digest(current)
	at := slices.IndexFunc(before, func(v *evctl.Schema) bool { return v.Format == current.Format && r.before.digestOf(v) == form })
	if at < 0 {
		current.Version = before[len(before)-1].Version + 1
		return append(slices.Clone(before), current), nil
	}
	current.Version = before[at].Version
	versions := slices.Clone(before)
	versions[at] = current
	return versions, nil
}

// maxListed bounds the file names that are kept of earlier commits.
const maxListed = 1_000_000

// A snapshot is the files of a commit, with or without their subjects.
type snapshot struct {
	commit   string
	subjects bool
}

// closureAt resolves a schema among the files of an earlier commit. Finding that commit's
// subjects is most of the work, and a Protobuf import needs them only if it may mean a version.
func (r *Registry) closureAt(ctx context.Context, commit string, s *subject, v *evctl.Schema) *closure {
	versioned := r.layout.Dir != "" || slices.ContainsFunc(r.matchers, func(m *matcher) bool { return !m.inPlace })
	return r.at(snapshot{commit, versioned || len(s.pins) > 0 || v.Format != evctl.Protobuf}).closure(ctx, s, v)
}

// at returns the registry of an earlier commit, or r if that cannot be read.
func (r *Registry) at(key snapshot) *Registry {
	h := r.history
	if key.commit == h.commit {
		return r
	}
	then, known := h.earlier[key]
	if !known {
		files, err := git.ReadFiles(h.repo, key.commit)
		if err != nil {
			return r
		}
		if h.listed += files.Len(); h.listed > maxListed {
			clear(h.earlier)
			h.listed = files.Len()
		}
		layout := r.layout
		if !key.subjects {
			layout.Patterns = nil
		}
		if !key.subjects || layout.Provisional {
			layout.Search = ""
		}
		if then, err = openAfter(files, layout, r.past); err != nil { // a lock that was damaged then hides no file
			layout.ignoresLock = true
			then, err = openAfter(files, layout, r.past)
		}
		if err == nil {
			then.tip = r
			then.blobs = r.blobs
			then.resolver.Parsers = r.resolver.Parsers // with the files that they have compiled
		}
		h.earlier[key] = then
	}
	return cmp.Or(then, r)
}

// digestOf is digest, computed once for a text that many states and subjects share.
func (r *Registry) digestOf(v *evctl.Schema) string {
	if len(v.Text) == 0 {
		return digest(v)
	}
	form, known := r.digests.Load(&v.Text[0])
	if !known {
		form = digest(v)
		r.digests.Store(&v.Text[0], form)
	}
	return form.(string)
}
