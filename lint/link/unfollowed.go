package link

import (
	"maps"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// The effects of calls whose outcome is not known. Func holds the reason. Beside a
// write or a publish, they make a pair undecided.
const (
	mayPublish catalog.Effect = "may-publish"
	mayWrite   catalog.Effect = "may-write"
)

// fromUnfollowed adds what a call may do that leads nowhere: what its name says or, for
// a command to an interface of the repository that nothing implements, both.
func (p *Program) fromUnfollowed(s *Site, add func(*Effect)) {
	may := func(kind catalog.Effect, name string) {
		add(&Effect{Kind: kind, Sink: name, Func: "it was not followed", Arg: -1})
	}
	holder, name := s.named()
	open := s.isUnresolved() && len(p.into[holder]) == 0 && p.ownInterfaces[holder]
	switch {
	case s.unfollowed() != "":
		may(mayPublish, s.unfollowed())
	case isWriteName(name) && (open || isStoreName(holder)):
		may(mayWrite, sinkName(holder+"."+name))
	case open && strings.HasSuffix(s.Method, "(error)") && len(s.Args) > 0:
		may(mayWrite, s.called())
		if !isStoreName(holder) {
			may(mayPublish, s.called())
		}
	}
}

// unfollowed returns the name of what a site calls or sends on, if the name says
// that it may publish and the site was not resolved.
func (s *Site) unfollowed() string {
	if name := s.Notes[note.Library]; name != "" {
		return sinkName(name)
	}
	if slots := s.Notes[note.Sends]; slots != "" {
		slot, _, _ := strings.Cut(slots, "\n")
		if name := sinkName(slot); len(s.indirect.workers)+len(s.indirect.tasks) == 0 && holdsMessages(name) {
			return "a send on " + name
		}
		return ""
	}
	if holder, name := s.named(); isPublishName(name) || name != "" && valueflow.Publishes(lastName(holder), name) {
		return sinkName(holder + "." + name)
	}
	v := s.Called
	for v.Kind == effects.Local && len(v.Parts) > 0 {
		v = v.Parts[0]
	}
	if len(s.Targets) == 0 && (v.Kind == effects.Field || v.Kind == effects.Global) {
		name := sinkName(v.Text)
		if isPublishName(name) || holdsMessages(name) && !hasWord(name, "new") {
			return name
		}
	}
	return ""
}

// holdsMessages reports whether a field or variable is named for messages, or for
// the handlers of a bus. The name of its type alone does not count: EventBus.cancel.
func holdsMessages(name string) bool {
	return valueflow.IsMessaging(name[strings.LastIndexByte(name, '.')+1:]) ||
		valueflow.IsMessaging(name) && hasWord(name, "handler", "listener", "subscriber", "hook", "msg", "message", "out")
}

// markUnfollowed adds the note by which reports list the site. The summary is
// shared, so the site gets a copy.
func (s *Site) markUnfollowed(name string) {
	site := *s.Site
	site.Notes = map[string]string{note.Unfollowed: name}
	maps.Copy(site.Notes, s.Notes)
	s.Site = &site
}
