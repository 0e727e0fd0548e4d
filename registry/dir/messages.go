package dir

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir/internal/naming"
	"github.com/evctl/evctl/registry/rules"
)

// messageName stands for the name of a message in the subject of a Pattern.
const messageName = "{message}"

// A catalog holds the documents of messages that the layout covers.
type catalog struct {
	documents map[string]*listed
	parts     map[string]bool     // the documents, and the files that they refer to
	others    map[*matcher]string // a file of another kind that a pattern matches
	subjects  map[messageKey]*subject

	revisions map[[2]string][]git.Revision     // by document and since
	earlier   map[[2]string]*eventdoc.Document // by path and commit
	schemas   map[[3]string]*evctl.Schema      // of earlier: see shared
}

func newCatalog() catalog {
	return catalog{
		documents: map[string]*listed{}, parts: map[string]bool{}, others: map[*matcher]string{}, subjects: map[messageKey]*subject{},
		revisions: map[[2]string][]git.Revision{}, earlier: map[[2]string]*eventdoc.Document{}, schemas: map[[3]string]*evctl.Schema{},
	}
}

// listed is a document with the pattern that covers it.
type listed struct {
	*eventdoc.Document
	pattern *matcher
	subject string // the pattern's, with only messageName left to replace
	// read is set if the document has a URL, which may be the $id of a subject that is listed later.
	read func(file string) ([]byte, error)
}

// A message is the payload or the headers of a message, as a subject.
type message struct {
	*eventdoc.Message
	document   *eventdoc.Document
	headers    bool
	senders    []*listed // the documents that send this definition
	topics     []eventdoc.Topic
	typed      []*eventdoc.Message          // as each sender has it, if with a content type
	kept       bool                         // only the comparison with an earlier state needs the subject
	mergedInto string                       // the subject that a later state has for this message and for another
	states     map[string]*eventdoc.Message // by commit; made with the history

	headersSubject *subject // of a payload; may be nil
}

type messageKey struct {
	file, name string
	headers    bool
}

// of returns the subject's schema in some state of its message; nil if there is none.
func (m *message) of(state *eventdoc.Message) *evctl.Schema {
	switch {
	case state == nil:
		return nil
	case m.headers:
		return state.Headers
	}
	return state.Payload
}

// listDocument reads a file that a pattern for documents matches, and reports whether it is
// one. A file that cannot be parsed counts as one, unless another pattern claims it.
func (r *Registry) listDocument(file string, entry fs.DirEntry) bool {
	for _, m := range r.matchersFor(file) {
		if !m.documents {
			continue
		}
		subject, _, matches := m.match(file)
		if format, _ := schemafile.FormatOf(file); !matches || m.captures != nil && (format != evctl.JSON || discover.OwnName(file) != "") {
			continue
		}
		if m.matched = true; r.layout.Excludes(file) || !entry.Type().IsRegular() && m.captures != nil {
			return false
		}
		d := r.readDocument(file, entry, m, subject)
		if _, claimed := r.claim(file, false); claimed && (d.Document == nil || d.Broken) {
			return false
		}
		if d.Document == nil {
			r.catalog.others[m] = file
			return false
		}
		r.catalog.documents[file] = d
		return true
	}
	return false
}

// readDocument reads a file. The result has no Document if the file is of another kind.
func (r *Registry) readDocument(file string, entry fs.DirEntry, m *matcher, subject string) *listed {
	read := func(part string) ([]byte, error) {
		if part == file && !entry.Type().IsRegular() {
			return nil, resolve.ErrLink
		}
		return r.readPart(r.fsys, m, file, part)
	}
	d := &listed{pattern: m, subject: subject}
	d.Document = eventdoc.Read(file, r.layout.AllMessages, read, func(string) string { d.read = read; return "" })
	return d
}

// nameOf returns the subject that a document claims for a message.
func (d *listed) nameOf(m *eventdoc.Message) string {
	return discover.LegalName(strings.ReplaceAll(d.subject, messageName, m.Name))
}

// readPart reads a document, or a file that the document may refer to. A commit takes the files
// of a submodule from the work tree, so that both sides of a comparison have them or lack them.
func (r *Registry) readPart(files fs.FS, m *matcher, document, file string) ([]byte, error) {
	if target, ok := discover.LinkTarget(files, file); ok {
		file = target
	}
	if file != document && m.Root != "" && !resolve.Within(file, append([]string{m.Root}, r.layout.ImportRoots...)) {
		return nil, resolve.ErrOutside
	}
	text, err := resolve.ReadFile(files, file)
	_, inSubmodule := errors.AsType[*discover.SubmoduleError](err)
	if commit, isCommit := files.(git.Files); isCommit && inSubmodule {
		if text, err := r.readPart(commit.WorkTree(), m, document, file); err == nil {
			return text, nil
		}
	}
	return text, err
}

// withTargets adds the files that symbolic links among the parts lead to.
func withTargets(files fs.FS, parts []string) []string {
	for _, part := range parts[1:] {
		if target, ok := discover.LinkTarget(files, part); ok {
			parts = append(parts, target)
		}
	}
	return parts
}

// fileOfID returns the file that declares an $id, if one subject does; of several versions, the first.
// An address that no subject declares may be the URL of a file.
func (r *Registry) fileOfID(id string) string {
	files := r.resolver.FilesWithID(id)
	if len(files) == 0 {
		return r.fileOfURL(id)
	}
	if slices.ContainsFunc(files, func(file string) bool { return r.files[file] != r.files[files[0]] }) {
		return ""
	}
	return files[0]
}

// subjectFor returns the subject of a document's message, or nil. For a document
// without operations, that may be the subject of a sender.
func (r *Registry) subjectFor(d *listed, m *eventdoc.Message) *subject {
	if s := r.catalog.subjects[messageKey{d.File, m.Name, false}]; s != nil {
		return s
	}
	for _, s := range r.messageSubjects() {
		if s.message.Definition == m.Definition && !s.message.headers {
			return s
		}
	}
	return nil
}

// assignMessages makes subjects of the messages. Documents that send one definition share
// its subject. Each definition of a name makes a claim of its own.
func (r *Registry) assignMessages(documents map[string]*listed) {
	sent := map[evctl.Position]bool{} // definitions that an operation sends
	for _, d := range documents {
		if d.read != nil {
			d.Document = eventdoc.Read(d.File, r.layout.AllMessages, d.read, r.fileOfID)
		}
		d.Files = withTargets(r.fsys, d.Files)
		for _, part := range d.Files {
			r.catalog.parts[part] = true
		}
		for _, m := range d.Messages {
			sent[m.Definition] = sent[m.Definition] || !d.Library
		}
	}
	byName := map[string][]*message{}
	for _, file := range slices.Sorted(maps.Keys(documents)) {
		d := documents[file]
		for _, m := range d.Messages {
			if d.Library && sent[m.Definition] {
				continue
			}
			name := d.nameOf(m)
			if s := r.subjects[name]; s != nil && s.message != nil && s.message.Definition == m.Definition {
				continue // a listed document has the message
			}
			at := slices.IndexFunc(byName[name], func(other *message) bool { return other.Definition == m.Definition })
			if at < 0 {
				at, byName[name] = len(byName[name]), append(byName[name], &message{Message: m, document: d.Document})
			}
			known := byName[name][at]
			known.senders, known.topics = append(known.senders, d), append(known.topics, m.Topics...)
			if m.ContentType != "" {
				known.typed = append(known.typed, m)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		for _, m := range byName[name] {
			s := r.addMessage(name, *m, false)
			s.claim = naming.Claim{Name: name, Message: m.Name, Topic: cmp.Or(m.topics...).Name, HasHeaders: m.HasHeaders, IsUnlisted: s.isUnlisted()}
			for _, d := range m.senders {
				s.claim.Files = append(s.claim.Files, d.File)
			}
			r.claimants = append(r.claimants, s)
			if m.HasHeaders {
				s.message.headersSubject = r.addMessage(s.name+eventdoc.HeadersSuffix, *m, true)
			}
		}
	}
}

// nameConflict returns the warning about a message that shares its name, or nil.
func (m *message) nameConflict(e naming.Entry) *evctl.Finding {
	f := rules.SubjectClaimedTwice.At(m.Definition, "several schemas map to subject %s", e.Claim.Name)
	f.Remedy = `refer to one definition, or give each document's entry in evctl.yaml a subject such as "orders.{message}"`
	if label, shared := m.SharedName(); shared && !e.IsQualified {
		f = rules.SubjectClaimedTwice.At(m.Definition, "several messages are named %s", label)
		f.Remedy = "give each message a name of its own"
	} else if !e.IsQualified || e.Claim.IsUnlisted {
		return nil
	}
	f.Severity, f.Key = evctl.Warning, m.document.File
	return &f
}

func (r *Registry) addMessage(name string, m message, headers bool) *subject {
	m.headers = headers
	s := &subject{pattern: m.senders[0].pattern, files: map[int]string{0: m.document.File}, message: &m}
	r.put(s, name)
	for _, d := range m.senders {
		if key := (messageKey{d.File, m.Name, headers}); r.catalog.subjects[key] == nil {
			r.catalog.subjects[key] = s
		}
	}
	return s
}

// content returns what a version says, or a subject edited in place for 0; nil for a message that cannot be read.
func (r *Registry) content(s *subject, version int) *resolve.Document {
	if s.message == nil {
		return r.document(s.files[version])
	}
	if schema := s.message.of(s.message.Message); schema != nil {
		return &resolve.Document{Schema: schema}
	}
	return nil
}

// Topic returns the topic that subject.yaml names, or else the first of a message; or "".
func (r *Registry) Topic(name string) string {
	topic := r.Settings(name).Topic
	if s := r.subjects[name]; topic == "" && s != nil && s.message != nil && !s.message.headers && len(s.message.topics) > 0 {
		return s.message.topics[0].Name
	}
	return topic
}

// messageSubjects returns the subjects that are messages, by name.
func (r *Registry) messageSubjects() []*subject {
	all := slices.DeleteFunc(slices.Collect(maps.Values(r.subjects)), func(s *subject) bool { return s.message == nil })
	slices.SortFunc(all, func(a, b *subject) int { return strings.Compare(a.name, b.name) })
	return all
}

// messageDependents adds the messages whose documents or schemas lead to one of the files.
func (r *Registry) messageDependents(ctx context.Context, files []string, names map[string]bool) error {
	for _, s := range r.messageSubjects() {
		if _, err := r.whole(ctx, s.name); err != nil {
			return err
		}
		c := s.closures[s.current]
		if slices.ContainsFunc(files, func(file string) bool {
			return c != nil && c.consulted[file] || slices.ContainsFunc(s.message.senders, func(d *listed) bool { return slices.Contains(d.Files, file) })
		}) {
			names[s.name] = true
		}
	}
	return nil
}
