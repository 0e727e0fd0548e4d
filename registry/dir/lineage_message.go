package dir

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
)

// A sender is a document that may have sent a message.
type sender struct {
	file    string
	pattern *matcher
	now     *eventdoc.Document // if it has the message
	deleted string             // the commit, if any
}

// A messageLineage is the lineage of a message of AsyncAPI or EventBridge documents.
type messageLineage struct {
	registry *Registry
	template string // the subject that a sender's pattern gives, before the message's name is filled in
	senders  []sender
}

// possibleSenders returns the senders of a message, then the other documents that would give
// the message the same subject, and then the deleted ones.
func (r *Registry) possibleSenders(ctx context.Context, s *subject) ([]sender, error) {
	m := s.message
	l := &messageLineage{registry: r, template: m.senders[0].subject}
	for _, d := range m.senders {
		l.add(sender{file: d.File, pattern: d.pattern, now: d.Document})
	}
	for _, file := range slices.Sorted(maps.Keys(r.catalog.documents)) {
		d := r.catalog.documents[file]
		namesake := d.Find(m.Name)
		switch {
		case namesake != nil && namesake.Definition == m.Definition: // a message file
			l.add(sender{file: file, pattern: d.pattern, now: d.Document})
		case namesake == nil && d.subject == l.template && (!d.pattern.search || s.isUnlisted()):
			l.add(sender{file: file, pattern: d.pattern})
		}
	}
	err := r.trace(ctx, l, r.editedPlaces(), s.since())
	return l.senders, err
}

func (l *messageLineage) consider(_ context.Context, gone removal) error {
	isRestored := l.registry.catalog.documents[gone.file] != nil
	if gone.subject != "" || isRestored {
		return nil
	}
	if pattern := l.senders[0].pattern; pattern.search && discover.KindOf(gone.file, discover.Read(gone.before().fsys, gone.file)).HasMessages() {
		l.add(sender{file: gone.file, pattern: pattern, deleted: gone.Commit})
	}
	for _, pattern := range l.registry.matchersFor(gone.file) {
		template, _, matches := pattern.match(gone.file)
		if matches && pattern.documents && template == l.template {
			l.add(sender{file: gone.file, pattern: pattern, deleted: gone.Commit})
		}
	}
	return nil
}

// formerPaths returns none: only a document that the layout covers can be a sender.
func (l *messageLineage) formerPaths() []string { return nil }

func (l *messageLineage) add(d sender) {
	if !slices.ContainsFunc(l.senders, func(other sender) bool { return other.file == d.file }) {
		l.senders = append(l.senders, d)
	}
}
