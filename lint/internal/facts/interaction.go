package facts

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// interactions returns the mutating routes, publishes and subscriptions of a program. A publish counts in the
// innermost function in which its topic is a constant: at send("orders", e), and not inside the helper send.
//
// If the program has no subscription, its first message handler counts as one. The argument subscribed
// says that a subscription through pavedroad is known already.
func interactions(p *link.Program, subscribed bool) []codefacts.Interaction {
	l := interactionList{program: p, unnamed: map[*link.Site]codefacts.Interaction{}, named: map[*link.Site]bool{}}
	for _, f := range p.Funcs {
		if !f.Library {
			l.addFunc(f)
		}
	}
	// Only now is it known which topics no caller names.
	for _, f := range p.Funcs {
		l.addUnnamed(f)
		if !subscribed {
			l.addFirstConsumer(f)
		}
	}
	for _, read := range relay.OutboxReads(p) {
		l.add(codefacts.Interaction{Position: read.At().Pos, Kind: codefacts.Relays})
	}
	return l.found
}

// An interactionList collects the interactions of a program. Its maps are keyed by the call into a library.
type interactionList struct {
	program *link.Program
	found   []codefacts.Interaction
	unnamed map[*link.Site]codefacts.Interaction // the topic is no constant at the call
	named   map[*link.Site]bool                  // the call or one of its callers names the topic
}

func (l *interactionList) add(i codefacts.Interaction) { l.found = append(l.found, i) }

func (l *interactionList) addFunc(f *link.Func) {
	for s, r := range registrations(l.program, f) {
		for _, name := range r.Names() {
			l.add(codefacts.Interaction{Position: s.Pos, Kind: codefacts.Serves, Name: name})
		}
	}
	for _, s := range f.Sites {
		if s.Site.Has(catalog.Consume) {
			topic := wholeConstant(s.Roles[catalog.Topic])
			tables := written(l.program.Registered(s)...)
			l.add(codefacts.Interaction{Position: s.Pos, Kind: codefacts.Consumes, Name: topic, Tables: tables})
		}
		for _, e := range s.Effects {
			if e.Kind == catalog.Publish || e.Kind == catalog.Outbox || e.Kind == catalog.Fetch {
				l.addMessage(s, e)
			}
		}
	}
}

// addMessage adds the interaction of a site that publishes or fetches a message, itself or through callees.
// A site that inherits the effect counts only if it is the first in the call chain to name the topic.
// A direct call without a constant topic waits in l.unnamed, because a caller may still name the topic.
func (l *interactionList) addMessage(s *link.Site, e *link.Effect) {
	topic := wholeConstant(l.program.Role(e, catalog.Topic))
	if inCallee := e.Next; inCallee != nil { // the site inherits the effect
		namedByCallee := wholeConstant(l.program.Role(inCallee, catalog.Topic)) != ""
		if topic == "" || namedByCallee {
			return
		}
	}
	found := codefacts.Interaction{Position: s.Pos, Kind: codefacts.Publishes, Name: topic}
	switch e.Kind {
	case catalog.Fetch:
		found.Kind = codefacts.Consumes
		found.Tables = written(s.In)
	case catalog.Publish:
		found.Tables = tablesReadFor(s)
	case catalog.Outbox:
		found.Outbox = true
		found.Validated = isValidated(l.program, e)
		if e.Table != "" {
			found.Tables = []string{e.Table}
		}
	}
	if topic == "" {
		l.unnamed[s] = found
		return
	}
	l.add(found)
	l.named[e.At()] = true
}

// addUnnamed adds the interactions of a function whose topic no caller names.
func (l *interactionList) addUnnamed(f *link.Func) {
	for _, s := range f.Sites {
		if found, ok := l.unnamed[s]; ok && !l.named[s] {
			l.add(found)
		}
	}
}

// addFirstConsumer adds a function that handles messages, if no subscription has been found.
func (l *interactionList) addFirstConsumer(f *link.Func) {
	handlesMessages := f.Consumer && !f.Library && len(f.Sites) > 0
	if handlesMessages && !slices.ContainsFunc(l.found, isConsumer) {
		l.add(codefacts.Interaction{Position: f.Sites[0].Pos, Kind: codefacts.Consumes})
	}
}

// isValidated reports whether an effect inserts a validated event into an outbox.
// The call that inserts the event decides. Without such a call, only an insert through pavedroad counts.
func isValidated(p *link.Program, e *link.Effect) bool {
	for step := e; step != nil; step = step.Next { // down the call chain
		if provenance.InsertsEvent(step) {
			return provenance.New(p).Validated(step.Site)
		}
	}
	return paved.Note(e.At(), note.Role) == note.RoleInsert
}

func isConsumer(i codefacts.Interaction) bool { return i.Kind == codefacts.Consumes }

// wholeConstant returns the text of a constant that has no unknown part, or "".
func wholeConstant(v effects.Value) string {
	if v.Kind != effects.Const || strings.Contains(v.Text, sqltext.Hole) {
		return ""
	}
	return v.Text
}

// written returns the tables that the functions write.
func written(funcs ...*link.Func) []string {
	var out []string
	for _, f := range funcs {
		for _, e := range f.Effects {
			if e.Kind == catalog.Write && e.Table != "" && !slices.Contains(out, e.Table) {
				out = append(out, e.Table)
			}
		}
	}
	return out
}

// tablesReadFor returns the tables from which a published message may come. These are the tables that
// the publishing call reads, and those that earlier calls of the function read without publishing.
func tablesReadFor(publish *link.Site) []string {
	var out []string
	for _, s := range publish.In.Sites {
		publishes := slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Publish })
		mayRunEarlier := publish.Before.Has(s.Index)
		isEarlierCall := mayRunEarlier && !publishes
		if s != publish && !isEarlierCall {
			continue
		}
		for _, e := range s.Effects {
			if e.Kind == catalog.Read && e.Table != "" {
				out = append(out, e.Table)
			}
		}
	}
	return out
}
