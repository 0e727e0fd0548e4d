package dir

import (
	"context"
	"io/fs"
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
	holdings, err := r.holdings(ctx, s)
	if err != nil {
		return nil, err
	}
	m := s.message
	m.states = map[string]*eventdoc.Message{}
	var found []git.Revision
	for _, at := range holdings {
		m.states[at.Commit] = at.state
		hasStarted := m.headers || at.state.HasPayload || len(found) > 0
		if hasStarted && m.of(at.state) != nil {
			found = append(found, at.Revision)
		}
	}
	return found, nil
}

// holdings returns the states of a message, each from the first document that then had it; oldest first.
func (r *Registry) holdings(ctx context.Context, s *subject) ([]holding, error) {
	documents, err := r.possibleSenders(ctx, s)
	if err != nil {
		return nil, err
	}
	var tracks [][]holding
	var all []holding
	for _, d := range documents {
		track, err := r.track(ctx, s, d)
		if err != nil {
			return nil, err
		}
		isRival := s.isUnlisted() && d.now == nil && slices.ContainsFunc(all, func(own holding) bool { return isHeldAt([][]holding{track}, own.position) })
		if isRival { // the document had another message of this name
			continue
		}
		for _, at := range track {
			if at.state != nil && !isHeldAt(tracks, at.position) {
				all = append(all, at)
			}
		}
		tracks = append(tracks, track)
	}
	slices.SortStableFunc(all, func(a, b holding) int { return a.position - b.position })
	return all, nil
}

// isHeldAt reports whether one of the documents had the message at a position.
func isHeldAt(tracks [][]holding, position int) bool {
	return slices.ContainsFunc(tracks, func(track []holding) bool {
		next, _ := slices.BinarySearchFunc(track, position+1, func(h holding, wanted int) int { return h.position - wanted })
		return next > 0 && track[next-1].state != nil
	})
}

// track follows a message back through the revisions of one document, and returns them oldest first.
func (r *Registry) track(ctx context.Context, s *subject, d sender) ([]holding, error) {
	inSender := *s
	inSender.files = map[int]string{0: d.file}
	inSender.pattern = d.pattern
	revisions, err := r.documentRevisions(ctx, &inSender)
	if err != nil || len(revisions) == 0 {
		return nil, err
	}
	positions, err := r.history.commitPositions(ctx)
	if err != nil {
		return nil, err
	}
	var track []holding
	later, state := d.now, d.now.Find(s.message.Name)
	for _, at := range slices.Backward(revisions) {
		position := positions[at.Commit]
		if r.byTag() {
			position = slices.Index(r.history.releases.Commits, at.Commit)
		} else if d.deleted != "" && position >= positions[d.deleted] {
			continue
		}
		doc, err := r.documentAt(&inSender, at)
		if err != nil {
			return nil, err
		}
		match := doc.Find(s.message.Name)
		if state != nil {
			match = doc.Match(later, state)
		}
		track = append(track, holding{at, position, match})
		if match != nil {
			later, state = doc, match
		}
	}
	slices.Reverse(track)
	return track, nil
}

// documentRevisions returns a document at each commit that changes it or a file that it refers to.
func (r *Registry) documentRevisions(ctx context.Context, s *subject) ([]git.Revision, error) {
	key := [2]string{s.files[0], s.since()}
	if known, ok := r.catalog.revisions[key]; ok {
		return known, nil
	}
	var revisions []git.Revision
	var err error
	if r.byTag() {
		revisions, err = r.shipped(ctx, s, 0) // every release, so references add none
	} else {
		revisions, err = r.committedDocument(ctx, s)
	}
	if err != nil {
		return nil, err
	}
	r.catalog.revisions[key] = revisions
	return revisions, nil
}

// committedDocument is documentRevisions on the first-parent history.
func (r *Registry) committedDocument(ctx context.Context, s *subject) ([]git.Revision, error) {
	own, err := r.history.repo.FirstParentHistory(ctx, r.history.commit, s.files[0], s.since())
	if err != nil {
		return nil, err
	}
	t := r.newTimeline(s, 0)
	for _, revision := range own {
		t.addRevision(revision.Commit, revision.Path)
	}
	var all []git.Revision
	err = t.walk(ctx, func(moments []moment) error {
		all = make([]git.Revision, len(moments))
		for i, at := range slices.Backward(moments) {
			all[i] = git.Revision{Commit: at.commit, Path: own[at.revision].Path, Blob: own[at.revision].Blob}
			doc, err := r.documentAt(s, all[i])
			if err != nil {
				return err
			}
			if doc == nil {
				continue
			}
			for _, file := range doc.Files {
				t.addReference(file)
			}
		}
		return nil
	})
	return all, err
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
	doc := eventdoc.Read(at.Path, r.layout.AllMessages, func(file string) ([]byte, error) {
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
		hasSchemaFiles := r.layout.Dir != "" || slices.ContainsFunc(r.matchers, func(m *matcher) bool { return !m.documents })
		if !hasSchemaFiles && r.resolver.PathOfURL(id) == "" {
			return ""
		}
		return r.at(snapshot{at.Commit, hasSchemaFiles}).fileOfID(id)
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
