package dir

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/registry/rules"
)

// followMessages gives the messages of r the subjects that they have in current. With a
// history, it adds those that only current has, since an earlier commit may have them too.
func (r *Registry) followMessages(current *Registry, moves map[string]string) {
	renamed := map[*subject]string{}
	for _, s := range r.messageSubjects() {
		m := s.message
		d := current.catalog.documents[cmp.Or(moves[s.files[0]], s.files[0])]
		if d == nil {
			continue
		}
		s.movedTo = d.File
		if now := d.Match(m.document, m.Message); now != nil {
			if payload := current.catalog.subjects[messageKey{d.File, now.Name, false}]; payload != nil && m.headers {
				renamed[s] = payload.name + eventdoc.HeadersSuffix
			} else if payload != nil {
				renamed[s] = payload.name
			}
		}
	}
	for s := range renamed {
		delete(r.subjects, s.name)
	}
	for _, s := range slices.SortedFunc(maps.Keys(renamed), func(a, b *subject) int { return strings.Compare(a.name, b.name) }) {
		if r.subjects[renamed[s]] == nil {
			s.name = renamed[s]
		}
		if r.subjects[s.name] == nil {
			r.subjects[s.name] = s
		}
	}
	if r.history == nil || r.history.commit == "" {
		return
	}
	for _, s := range current.messageSubjects() {
		if r.subjects[s.name] != nil {
			continue
		}
		m := *s.message
		if payload := r.subjects[strings.TrimSuffix(s.name, eventdoc.HeadersSuffix)]; m.headers && payload != nil && payload.message != nil {
			m = *payload.message
		}
		r.addMessage(s.name, m, s.message.headers).absent = true
	}
}

// keepHeaders adds the headers that a published message has and its present state lacks.
func (r *Registry) keepHeaders(published *Registry) {
	for _, s := range r.messageSubjects() {
		name := s.name + eventdoc.HeadersSuffix
		if was := published.subjects[name]; was != nil && was.message != nil && was.message.headers && r.subjects[name] == nil {
			r.addMessage(name, *s.message, true)
		}
	}
}

// removedMessage reports a message of an earlier state that r lacks. Its headers are no removal
// of their own, and nothing is known of a document that cannot be read.
func (r *Registry) removedMessage(s *subject) []evctl.Finding {
	at, d := evctl.Position{File: s.files[0]}, r.catalog.documents[cmp.Or(s.movedTo, s.files[0])]
	if s.message.headers || d != nil && d.Broken {
		return nil
	}
	if d != nil {
		at = d.Position
	}
	f := rules.SubjectRemoved.At(at, "published subject %s was removed: %s no longer sends the message", s.name, at.File)
	f.Subject, f.Remedy = s.name, "restore the message and its operation, and set deprecated in its payload"+orAccept
	return []evctl.Finding{f}
}

// leftTopics reports the topics that a message is no longer sent to.
func leftTopics(before, after *subject) []evctl.Finding {
	if before.message == nil || after.message == nil || before.message.headers {
		return nil
	}
	without := func(topics, others []eventdoc.Topic) []eventdoc.Topic {
		return slices.DeleteFunc(slices.Clone(topics), func(t eventdoc.Topic) bool { return slices.ContainsFunc(others, t.Same) })
	}
	was, is := before.message.topics, after.message.topics
	var findings []evctl.Finding
	for i, old := range was {
		if slices.ContainsFunc(slices.Concat(is, was[:i]), old.Same) {
			continue
		}
		f := rules.TopicChanged.At(after.message.Definition, "%s is no longer sent to %q", after.name, old.Name)
		if added := without(is, was); len(added) > 0 {
			f = rules.TopicChanged.At(added[0].Position, "the topic of %s was changed from %q to %q", after.name, old.Name, added[0].Name)
			f.Values = []string{added[0].Name}
		}
		f.Subject, f.Key = after.name, old.Name
		f.Remedy = fmt.Sprintf("send the message to %q as well, until its consumers have moved%s", old.Name, orAccept)
		findings = append(findings, f)
	}
	return findings
}

// Unchecked returns a finding of registry/not-checked for each part of a document of messages
// that yields no schema. It is an error if base, which may be nil, lacks the part or has it in
// another form. Otherwise it is a warning, and returned only if shown holds for a file of the document.
// Without base, shown is not called.
// A message that the application does not send is a warning, and returned only if it changed.
func (r *Registry) Unchecked(base *Registry, shown func(file string) bool) []evctl.Finding {
	type form struct {
		name, cause string
		content     [32]byte
	}
	formOf := func(g eventdoc.Gap) form {
		if g.Received {
			return form{content: g.Content} // its name may change with the version of AsyncAPI
		}
		return form{g.Name, g.Cause, g.Content}
	}
	known := map[form]bool{}
	if base != nil {
		for _, d := range base.catalog.documents {
			for _, g := range d.Gaps {
				known[formOf(g)] = true
			}
		}
	}
	checked := map[evctl.Position]bool{}
	for _, s := range r.messageSubjects() {
		checked[s.message.Definition] = true
	}
	var findings []evctl.Finding
	add := func(file string, g eventdoc.Gap, severity evctl.Severity) {
		f := rules.NotChecked.At(g.Position, "not checked: %s", g.Cause)
		f.Severity, f.Key, f.Remedy = severity, strings.TrimSuffix(file+"#"+g.Name, "#"), g.Remedy
		name, headers := strings.CutSuffix(g.Name, eventdoc.HeadersSuffix)
		if s := r.catalog.subjects[messageKey{file, name, headers}]; s != nil && !g.Received {
			f.Subject = s.name
		}
		findings = append(findings, f)
	}
	for _, file := range slices.Sorted(maps.Keys(r.catalog.documents)) {
		d := r.catalog.documents[file]
		for _, g := range d.Gaps {
			switch changed := !known[formOf(g)]; {
			case changed && !g.Received:
				add(file, g, evctl.Error)
			case changed && !checked[g.Position], !g.Received && slices.ContainsFunc(d.Files, shown):
				add(file, g, evctl.Warning)
			}
		}
	}
	others := maps.Clone(r.catalog.others)
	for _, d := range r.catalog.documents {
		delete(others, d.pattern) // a glob may also match what its documents refer to
	}
	for _, file := range slices.Sorted(maps.Values(others)) {
		add(file, eventdoc.Gap{
			Position: evctl.Position{File: file}, Cause: "the file is no AsyncAPI or EventBridge document, and its entry under schemas names no subject",
			Remedy: "if the file is a schema, put {subject} in the entry's path, or add the key subject",
		}, evctl.Error)
	}
	return findings
}
