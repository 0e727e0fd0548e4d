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

// possibleSenders returns the senders of a message, then the other documents that would give
// the message the same subject, and then the deleted ones.
func (r *Registry) possibleSenders(ctx context.Context, s *subject) (senders []sender, _ error) {
	m := s.message
	first := m.senders[0]
	add := func(d sender) {
		if !slices.ContainsFunc(senders, func(other sender) bool { return other.file == d.file }) {
			senders = append(senders, d)
		}
	}
	for _, d := range m.senders {
		add(sender{file: d.File, pattern: d.pattern, now: d.Document})
	}
	for _, file := range slices.Sorted(maps.Keys(r.catalog.documents)) {
		d := r.catalog.documents[file]
		namesake := d.Find(m.Name)
		switch {
		case namesake != nil && namesake.Definition == m.Definition: // a message file
			add(sender{file: file, pattern: d.pattern, now: d.Document})
		case namesake == nil && d.subject == first.subject && (!d.pattern.search || s.isUnlisted()):
			add(sender{file: file, pattern: d.pattern})
		}
	}
	removals, err := r.removalsIn(ctx, r.editedPlaces(), s.since())
	for _, gone := range removals {
		isRestored := r.catalog.documents[gone.file] != nil
		if gone.subject != "" || isRestored {
			continue
		}
		if pattern := first.pattern; pattern.search && discover.KindOf(gone.file, discover.Read(gone.before().fsys, gone.file)).HasMessages() {
			add(sender{file: gone.file, pattern: pattern, deleted: gone.Commit})
		}
		for _, pattern := range r.matchersFor(gone.file) {
			template, _, matches := pattern.match(gone.file)
			if matches && pattern.documents && template == first.subject {
				add(sender{file: gone.file, pattern: pattern, deleted: gone.Commit})
			}
		}
	}
	return senders, err
}
