package dir

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/registry/rules"
)

// followMessages gives the messages of r the subjects that they have in current. With a
// history, it adds those that only current has, since an earlier commit may have them too.
func (r *Registry) followMessages(current *Registry, moves map[string]string) {
	var renamed []*subject
	names, staying := map[*subject]string{}, map[string]bool{}
	for _, s := range r.messageSubjects() {
		switch name := current.successorOf(s, moves); name {
		case "":
		case s.name:
			staying[name] = true
		default:
			renamed, names[s] = append(renamed, s), name
			delete(r.subjects, s.name)
		}
	}
	for i := 0; i < len(renamed); i++ {
		s := renamed[i]
		name, holder := names[s], r.subjects[names[s]]
		switch {
		case name == "":
			name = s.name
		case holder != nil && (staying[name] || holder.message == nil):
			name, s.message.mergedInto = s.name, name
		case holder != nil: // a removed message, whose number another one takes
			renamed = append(renamed, holder)
			delete(r.subjects, name)
		}
		for name != names[s] && (r.subjects[name] != nil || current.lists(name)) {
			name = path.Join(s.files[0], name)
		}
		s.name, r.subjects[name], staying[name] = name, s, true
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

// successorOf returns the name that a message of an earlier state has in r, or "".
func (r *Registry) successorOf(s *subject, moves map[string]string) string {
	s.movedTo = moves[s.files[0]]
	for _, was := range s.message.senders {
		d := r.catalog.documents[cmp.Or(moves[was.File], was.File)]
		m := was.Find(s.message.Name)
		if d == nil || m == nil {
			continue
		}
		if now := d.Match(was.Document, m); now == nil {
			continue
		} else if payload := r.subjectFor(d, now); payload != nil && s.message.headers {
			return payload.name + eventdoc.HeadersSuffix
		} else if payload != nil {
			return payload.name
		}
	}
	return ""
}

// lists reports whether the files of r give a subject the name.
func (r *Registry) lists(name string) bool {
	s := r.subjects[name]
	return s != nil && (s.message == nil || !s.message.kept)
}

// keepMessages adds the published subjects that r has in another form, so that they are compared:
// headers that a message no longer declares, and a message that now shares another's definition.
func (r *Registry) keepMessages(published *Registry) {
	for _, was := range published.messageSubjects() {
		name := cmp.Or(was.message.mergedInto, was.name)
		if was.message.headers {
			name = strings.TrimSuffix(name, eventdoc.HeadersSuffix)
		}
		if now := r.subjects[name]; now != nil && now.message != nil && r.subjects[was.name] == nil {
			r.addMessage(was.name, *now.message, was.message.headers).message.kept = true
		}
	}
}

// hides reports whether a sender of an earlier state has a new gap, in which the message may be.
func (r *Registry) hides(s *subject) bool {
	for i, was := range s.message.senders {
		d := r.catalog.documents[was.File]
		if i == 0 && s.movedTo != "" {
			d = r.catalog.documents[s.movedTo]
		}
		if d != nil && slices.ContainsFunc(d.Gaps, func(g eventdoc.Gap) bool {
			return g.Hides && !slices.ContainsFunc(was.Gaps, func(old eventdoc.Gap) bool { return old.Cause == g.Cause })
		}) {
			return true
		}
	}
	return false
}

// removedMessage reports a message of an earlier state that r does not send. Its headers are
// no removal of their own, and Unchecked reports a gap that hides the message.
func (r *Registry) removedMessage(s *subject) []evctl.Finding {
	at, d := evctl.Position{File: s.files[0]}, r.catalog.documents[cmp.Or(s.movedTo, s.files[0])]
	if s.message.headers || r.hides(s) {
		return nil
	}
	if d != nil {
		at = d.Position
	}
	f := rules.SubjectRemoved.At(at, "published subject %s was removed: %s no longer sends the message", s.name, at.File)
	f.Subject, f.Remedy = s.name, "restore the message and its operation, and set deprecated in its payload"+orAccept
	return []evctl.Finding{f}
}

// changedSending reports how a message is sent differently than in an earlier state.
func (r *Registry) changedSending(before, after *subject) []evctl.Finding {
	was, is := before.message, after.message
	if was == nil || is == nil || was.headers || r.hides(before) {
		return nil
	}
	hasOperations := func(d *listed) bool { return !d.Library }
	if slices.ContainsFunc(was.senders, hasOperations) && !slices.ContainsFunc(is.senders, hasOperations) {
		return r.removedMessage(before)
	}
	return append(leftTopics(before, after), changedTypes(before, after)...)
}

// changedTypes reports each content type that is new on a topic which had one. It warns if such
// a topic has none left, since a later change could then declare any type.
func changedTypes(before, after *subject) (findings []evctl.Finding) {
	topics := after.message.topics
	if len(topics) == 0 {
		topics = []eventdoc.Topic{{}}
	}
	for i, topic := range topics {
		was, is := before.message.typedOn(topic), after.message.typedOn(topic)
		for _, old := range before.message.topics { // a new topic takes the place of those that are left
			if !slices.ContainsFunc(before.message.topics, topic.Same) && !slices.ContainsFunc(topics, old.Same) {
				was = append(was, before.message.typedOn(old)...)
			}
		}
		if len(was) == 0 || slices.ContainsFunc(topics[:i], topic.Same) {
			continue
		}
		old, name := was[0].ContentType, after.name
		if len(topics) > 1 {
			name += fmt.Sprintf(" on %q", topic.Name)
		}
		add := func(f evctl.Finding, now string) {
			f.Subject, f.Key, f.Values = after.name, topic.Name+" "+now, []string{old, now}
			f.Remedy = "restore the content type, and send the new encoding as another message" + orAccept
			findings = append(findings, f)
		}
		if len(is) == 0 {
			f := rules.ContentTypeChanged.At(after.message.Definition, "%s no longer declares the content type %q", name, old)
			f.Severity = evctl.Warning
			add(f, "")
		}
		for _, now := range is {
			if !slices.ContainsFunc(was, func(m *eventdoc.Message) bool { return m.ContentType == now.ContentType }) {
				add(rules.ContentTypeChanged.At(now.ContentTypeAt, "the content type of %s was changed from %q to %q", name, old, now.ContentType), now.ContentType)
				was = append(was, now)
			}
		}
	}
	return findings
}

// typedOn returns the senders' messages with a content type on a topic. A message without a
// topic may be on any.
func (m *message) typedOn(topic eventdoc.Topic) []*eventdoc.Message {
	return slices.DeleteFunc(slices.Clone(m.typed), func(sent *eventdoc.Message) bool {
		return topic.Name != "" && len(sent.Topics) > 0 && !slices.ContainsFunc(sent.Topics, topic.Same)
	})
}

// leftTopics reports the topics that a message is no longer sent to.
func leftTopics(before, after *subject) []evctl.Finding {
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
