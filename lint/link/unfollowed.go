package link

import (
	"maps"
	"slices"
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

// fromUnfollowed adds what a call may do that leads nowhere: what its name says or, for code
// that was not read and a command to an interface of the repository that nothing implements, both.
func (p *Program) fromUnfollowed(s *Site, add func(*Effect)) {
	may := func(name, reason string, kinds ...catalog.Effect) {
		for _, kind := range kinds {
			add(&Effect{Kind: kind, Sink: name, Func: reason, Arg: -1})
		}
	}
	const lost = "it was not followed"
	holder, name := s.named()
	open := s.isUnresolved() && len(p.into[holder]) == 0 && p.ownInterfaces[holder]
	switch {
	case s.Notes[note.Unread] != "":
		may(sinkName(s.Notes[note.Unread]), "its package is too large to be read", mayPublish, mayWrite)
	case s.unfollowed() != "":
		may(s.unfollowed(), lost, mayPublish)
	case s.Notes[note.MayStore] != "":
		may(sinkName(s.Notes[note.MayStore]), "its library is not in the catalogue", mayWrite)
	case isWriteName(name) && (open || isStoreName(holder)):
		may(sinkName(holder+"."+name), lost, mayWrite)
	case open && strings.HasSuffix(s.Method, "(error)") && len(s.Args) > 0:
		may(s.called(), lost, mayWrite)
		if !isStoreName(holder) {
			may(s.called(), lost, mayPublish)
		}
	}
	callees := slices.DeleteFunc(slices.Clone(s.Targets), func(t Target) bool { return t.Arg >= 0 })
	for _, t := range callees {
		if t.Dependency && slices.Contains(p.Skipped, t.Key) {
			may(t.Display(), "it exceeds a limit of the analysis", mayPublish, mayWrite)
		}
	}
	if len(s.Site.Effects) == 0 && every(callees, func(t Target) bool { return t.order != s.In.order && p.publishesOnlyByName(t.Func, s.In) }) {
		may(callees[0].Display(), "it ends in no known broker or store", mayPublish)
	}
}

// publishesOnlyByName reports whether a function is named for publishing, and
// nothing that it leads to explains the name.
func (p *Program) publishesOnlyByName(f, caller *Func) bool {
	name := f.Name[strings.LastIndexByte(f.Name, '.')+1:]
	inLibrary := p.inPublisher[f.Key] != "" && p.inPublisher[f.Key] != p.inPublisher[caller.Key] && (f.Dependency || len(f.Effects) == 0)
	named := valueflow.Queues(name) || f.Dependency && valueflow.Publishes(strings.TrimSuffix(f.Display(), name), name) ||
		inLibrary && valueflow.Sends(name)
	if f.Library || f.Outer != "" || !named {
		return false
	}
	explains := []catalog.Effect{catalog.Publish, catalog.Outbox, catalog.Write, catalog.Query, Queue, Call, sms, mayPublish}
	return !slices.ContainsFunc(explains, f.does) && !slices.ContainsFunc(f.Sites, func(s *Site) bool {
		inProcess := len(s.indirect.funcs()) > 0 || s.Func == "" && s.Iface == nil && len(s.Targets) > 0
		return inProcess || s.unfollowed() != ""
	})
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
