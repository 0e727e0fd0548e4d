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

// messageRevisions returns the commits at which a message can be read, among those that change
// its document or a file that the document refers to; oldest first.
func (r *Registry) messageRevisions(ctx context.Context, s *subject) ([]git.Revision, error) {
	all, err := r.documentRevisions(ctx, s)
	if err != nil {
		return nil, err
	}
	m := s.message
	m.states = map[string]*eventdoc.Message{}
	later, state := m.document, m.Message
	var found []git.Revision
	for _, at := range slices.Backward(all) {
		doc, err := r.documentAt(s, at)
		if err != nil {
			return nil, err
		}
		if match := doc.Match(later, state); match != nil {
			later, state, m.states[at.Commit] = doc, match, match
		}
		if m.of(m.states[at.Commit]) != nil {
			found = append(found, at)
		}
	}
	slices.Reverse(found)
	return found, nil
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
	if err != nil || len(own) == 0 {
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
	})
	if err != nil {
		return nil, err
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
