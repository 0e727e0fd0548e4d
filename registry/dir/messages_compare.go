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
	findings := leftTopics(before, after)
	if len(was.typed) == 0 {
		return findings
	}
	changed := func(f evctl.Finding, old, now string) []evctl.Finding {
		f.Subject, f.Key, f.Values = after.name, old, []string{now}
		f.Remedy = "restore the content type, and send the new encoding as another message" + orAccept
		return append(findings, f)
	}
	if old := was.typed[0].ContentType; len(is.typed) == 0 { // a later change could then declare any type
		f := rules.ContentTypeChanged.At(is.Definition, "%s no longer declares the content type %q", after.name, old)
		f.Severity = evctl.Warning
		return changed(f, old, "")
	}
	for _, now := range is.typed {
		earlier := slices.DeleteFunc(slices.Clone(was.typed), func(old *eventdoc.Message) bool {
			return !slices.ContainsFunc(old.Topics, func(t eventdoc.Topic) bool { return slices.ContainsFunc(now.Topics, t.Same) })
		})
		if len(earlier) == 0 { // a new topic may have the type of any other
			earlier = was.typed
		}
		if old := earlier[0].ContentType; !slices.ContainsFunc(earlier, func(m *eventdoc.Message) bool { return m.ContentType == now.ContentType }) {
			return changed(rules.ContentTypeChanged.At(now.ContentTypeAt, "the content type of %s was changed from %q to %q", after.name, old, now.ContentType), old, now.ContentType)
		}
	}
	return findings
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
