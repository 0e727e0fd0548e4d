package dir

import (
	"context"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/eventdoc"
)

// A holding is what one document says of a message from a commit on; state is nil if it lacks the message.
type holding struct {
	git.Revision
	position int // of the commit
	state    *eventdoc.Message
}

// messageRevisions returns the commits at which a message can be read, among those that change a
// document or a file that it refers to; oldest first. At each time, the first document that has
// the message counts. The history of a payload starts when one is declared.
func (r *Registry) messageRevisions(ctx context.Context, s *subject) ([]git.Revision, error) {
	m := s.message
	documents, err := r.possibleSenders(ctx, s)
	if err != nil {
		return nil, err
	}
	var unread []string
	for _, d := range documents {
		if _, known := r.catalog.revisions[[2]string{d.file, s.since()}]; !known {
			unread = append(unread, d.file)
		}
	}
	if len(unread) > 1 {
		_ = r.history.repo.ReadHistories(ctx, r.history.commit, unread, s.since()) // one run of git; track reports an error
	}
	var tracks [][]holding
	var all []holding
	for _, d := range documents {
		track, err := r.track(ctx, s, d)
		if err != nil {
			return nil, err
		}
		for _, at := range track {
			if at.state != nil && !slices.ContainsFunc(tracks, func(other []holding) bool {
				next, _ := slices.BinarySearchFunc(other, at.position+1, func(h holding, position int) int { return h.position - position })
				return next > 0 && other[next-1].state != nil
			}) {
				all = append(all, at)
			}
		}
		tracks = append(tracks, track)
	}
	slices.SortStableFunc(all, func(a, b holding) int { return a.position - b.position })
	m.states = map[string]*eventdoc.Message{}
	var found []git.Revision
	for _, at := range all {
		if m.states[at.Commit] = at.state; m.of(at.state) != nil && (m.headers || at.state.HasPayload || len(found) > 0) {
			found = append(found, at.Revision)
		}
	}
	return found, nil
}

// A sender is a document that may have sent a message.
type sender struct {
	file    string
	pattern *matcher
	now     *eventdoc.Document // if it has the message
	deleted string             // the commit, if any
}

// possibleSenders returns the senders of a message, then the other documents that would give
// the message the same subject, and then the deleted ones.
func (r *Registry) possibleSenders(ctx context.Context, s *subject) (all []sender, _ error) {
	m := s.message
	add := func(d sender, subject string) {
		if (d.now != nil || subject == m.senders[0].subject) && !slices.ContainsFunc(all, func(other sender) bool { return other.file == d.file }) {
			all = append(all, d)
		}
	}
	for _, d := range m.senders {
		add(sender{file: d.File, pattern: d.pattern, now: d.Document}, d.subject)
	}
	for _, file := range slices.Sorted(maps.Keys(r.catalog.documents)) {
		d := r.catalog.documents[file]
		if same := d.Find(m.Name); same != nil && same.Definition == m.Definition { // a message file
			add(sender{file: file, pattern: d.pattern, now: d.Document}, d.subject)
		} else if same == nil {
			add(sender{file: file, pattern: d.pattern}, d.subject)
		}
	}
	removals, err := r.removalsIn(ctx, r.editedPlaces(), s.since())
	for _, gone := range removals {
		for _, p := range r.matchersFor(gone.file) {
			if subject, _, matches := p.match(gone.file); matches && p.documents && gone.subject == "" && r.catalog.documents[gone.file] == nil {
				add(sender{file: gone.file, pattern: p, deleted: gone.Commit}, subject)
			}
		}
	}
	return all, err
}

// track follows a message back through the revisions of one document, and returns them oldest first.
func (r *Registry) track(ctx context.Context, s *subject, d sender) (track []holding, err error) {
	h, in := r.history, *s
	in.files, in.pattern = map[int]string{0: d.file}, d.pattern
	revisions, err := r.documentRevisions(ctx, &in)
	if err != nil || len(revisions) == 0 {
		return nil, err
	}
	if h.positions == nil {
		if h.positions, err = git.Positions(ctx, h.repo, h.commit); err != nil {
			h.positions = nil
			return nil, err
		}
	}
	later, state := d.now, d.now.Find(s.message.Name)
	for _, at := range slices.Backward(revisions) {
		position := h.positions[at.Commit]
		if r.byTag() {
			position = slices.Index(h.releases.Commits, at.Commit)
		} else if d.deleted != "" && position >= h.positions[d.deleted] {
			continue
		}
		doc, err := r.documentAt(&in, at)
		if err != nil {
			return nil, err
		}
		match := doc.Find(s.message.Name)
		if state != nil {
			match = doc.Match(later, state)
		}
		if track = append(track, holding{at, position, match}); match != nil {
			later, state = doc, match
		}
	}
	slices.Reverse(track)
	return track, nil
}

// documentRevisions returns a document at each commit that changes it or a file that it refers to.
func (r *Registry) documentRevisions(ctx context.Context, s *subject) (own []git.Revision, err error) {
	h, key := r.history, [2]string{s.files[0], s.since()}
	if known, ok := r.catalog.revisions[key]; ok {
		return known, nil
	}
	if r.byTag() {
		own, err = r.shipped(ctx, s, 0)
	} else {
		own, err = h.repo.FirstParentHistory(ctx, h.commit, s.files[0], s.since())
	}
	if err != nil {
		return nil, err
	}
	all, files := own, map[string]bool{}
	for _, at := range own {
		files[at.Path] = true
	}
	for {
		known := len(files)
		for _, at := range slices.Backward(all) {
			doc, err := r.documentAt(s, at)
			if err != nil {
				return nil, err
			}
			for i := 0; doc != nil && i < len(doc.Files); i++ {
				files[doc.Files[i]] = true
			}
		}
		if len(files) == known || r.byTag() { // own has every release
			r.catalog.revisions[key] = all
			return all, nil
		}
		commits, err := r.touching(ctx, s, 0, own[0].Commit, slices.Sorted(maps.Keys(files)))
		if err != nil {
			return nil, err
		}
		all = nil
		at := own[0]
		for _, commit := range slices.Compact(commits) {
			if i := slices.IndexFunc(own, func(o git.Revision) bool { return o.Commit == commit }); i >= 0 {
				at = own[i]
			}
			all = append(all, git.Revision{Commit: commit, Path: at.Path, Blob: at.Blob})
		}
	}
}

// documentAt reads a document among the files of a commit; nil if it was none then.
func (r *Registry) documentAt(s *subject, at git.Revision) (*eventdoc.Document, error) {
	key := [2]string{at.Path, at.Commit}
	if doc, ok := r.catalog.earlier[key]; ok {
		return doc, nil
	}
	raw, err := r.history.repo.Blob(at.Blob)
	if err != nil {
		return nil, err
	}
	var files fs.FS // listed only if the document refers to a file
	doc := eventdoc.Read(at.Path, func(file string) ([]byte, error) {
		if file == at.Path {
			return raw, nil
		}
		if files == nil {
			files, err = git.ReadFiles(r.history.repo, at.Commit)
		}
		if err != nil {
			return nil, err
		}
		return r.readPart(files, s.pattern, at.Path, file)
	}, func(id string) string {
		if r.layout.Dir == "" && !slices.ContainsFunc(r.matchers, func(m *matcher) bool { return !m.documents }) {
			return "" // no commit has a schema file
		}
		return r.at(snapshot{at.Commit, true}).fileOfID(id)
	})
	if err != nil {
		return nil, err
	}
	if doc != nil && files != nil {
		doc.Files = withTargets(files, doc.Files)
	}
	for i := 0; doc != nil && i < len(doc.Messages); i++ {
		m := doc.Messages[i]
		m.Payload, m.Headers = r.catalog.shared(m.Name, m.Payload), r.catalog.shared(m.Name, m.Headers)
	}
	r.catalog.earlier[key] = doc
	return doc, nil
}

// shared returns the first schema that a message had with this text, so that a long
// history holds each text once. s may be nil.
func (c *catalog) shared(name string, s *evctl.Schema) *evctl.Schema {
	if s == nil {
		return nil
	}
	key := [3]string{s.File, name, string(s.Text)}
	if c.schemas[key] == nil {
		c.schemas[key] = s
	}
	return c.schemas[key]
}

// messageAt returns a message as a commit has it. The revision may come from evctl.lock.
func (r *Registry) messageAt(s *subject, at git.Revision) (State, error) {
	m := s.message
	state := m.states[at.Commit]
	if now := m.of(m.Message); state == nil && now != nil && slices.ContainsFunc(r.lock.Subjects[s.lockName], func(v locked) bool {
		return v.Commit == at.Commit && v.Digest == digest(now)
	}) {
		state = m.Message // a shallow clone lacks that document, if another message has changed since
	}
	if state == nil {
		doc, err := r.documentAt(s, at)
		if err != nil {
			return State{}, err
		}
		state = doc.Match(m.document, m.Message)
	}
	if m.of(state) == nil {
		return State{}, evctl.ErrNotFound
	}
	return State{r.schema(s, 0, m.of(state)), at.Commit}, nil
}
