package link

import (
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file names and counts the sites that have no known callee or receiver.
//
// There are three terms, from the narrowest to the widest:
//
//   - Unresolved: an interface call with an unknown callee.
//   - Unknown: a callee that neither the call graph nor the catalogue has.
//   - Unfollowed: also a call of an uncatalogued library, or a send on a channel without a known receiver.
//
// Despite their names, the counts of a Program include all unfollowed sites.

// countUnresolved counts the unfollowed sites whose names suggest a publish or a write.
// Each such publish gets the note by which reports list it.
func (p *Program) countUnresolved() {
	for _, f := range p.Funcs {
		if f.Generated {
			continue
		}
		for _, s := range f.Sites {
			if name := s.unfollowedPublisher(); name != "" {
				s.addNote(note.Unfollowed, name)
				p.UnresolvedPublishes++
			} else if s.isUnfollowedWrite() {
				p.UnresolvedWrites++
			}
		}
	}
}

// unknownCallee returns the names in the call of an unresolved interface method, or of a field
// without a known function: the interface or struct, and its member. Both are empty for any other site.
func (s *Site) unknownCallee() (owner, name string) {
	switch {
	case s.isUnresolved():
		return s.Iface.Name, methodName(s.Method)
	case s.Called.Kind == effects.Field && s.hasUnknownCallee():
		return qualifier(s.Called.Text), unqualified(s.Called.Text)
	}
	return "", ""
}

// isUnfollowedWrite reports whether the site has an unknown callee that is named for writing to a store.
func (s *Site) isUnfollowedWrite() bool {
	owner, name := s.unknownCallee()
	writesByName := isWriteName(name) && isStoreName(owner)
	return writesByName || s.hasNote(note.MayStore)
}

// unfollowedPublisher returns the name of the site's callee or channel, if the site is unfollowed
// and the name suggests a publish. Otherwise it returns "".
func (s *Site) unfollowedPublisher() string {
	if s.hasNote(note.Library) { // an uncatalogued library function that is named for publishing
		return SinkName(s.Notes[note.Library])
	}
	if s.hasNote(note.Sends) {
		return s.unfollowedChannel()
	}
	if owner, name := s.unknownCallee(); name != "" {
		if isPublishName(name) || valueflow.Publishes(trimImportPath(owner), name) {
			return SinkName(owner + "." + name)
		}
	}
	return s.unfollowedFuncValue()
}

// unfollowedChannel describes a send on a channel that is named for messages and has no known receiver, or returns "".
func (s *Site) unfollowedChannel() string {
	slot, _, _ := strings.Cut(s.Notes[note.Sends], "\n") // the note has one slot of the channel in each line
	name := SinkName(slot)
	isReceived := len(s.indirect.workers) > 0 || len(s.indirect.tasks) > 0
	if isReceived || !holdsMessages(name) {
		return ""
	}
	return "a send on " + name
}

// unfollowedFuncValue returns the field or package variable from which the site loads an unknown
// function, if its name suggests a publish. Otherwise it returns "".
func (s *Site) unfollowedFuncValue() string {
	v := s.Called
	for v.Kind == effects.Local && len(v.Parts) > 0 { // find the source of a local value, as b.handlers for b.handlers[name]
		v = v.Parts[0]
	}
	if len(s.Targets) > 0 || !isStored(v) {
		return ""
	}
	name := SinkName(v.Text)
	handlesMessages := holdsMessages(name) && !mentions(name, "new") // newEvent is a constructor
	if isPublishName(name) || handlesMessages {
		return name
	}
	return ""
}

// holdsMessages reports whether a field or variable is named for messages, or for
// the handlers of a bus. The name of its struct alone does not count: EventBus.cancel.
func holdsMessages(name string) bool {
	if valueflow.IsMessaging(unqualified(name)) {
		return true
	}
	return valueflow.IsMessaging(name) &&
		mentions(name, "handler", "listener", "subscriber", "hook", "msg", "message", "out")
}
