package jvm

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
)

// A summary is a program in the form that link takes, without the routines that reach no effect.
type summary struct {
	effects.Package
	flow     *flow.Program
	counts   func(*flow.Call) bool          // selects the calls that have a site
	keys     map[*flow.Routine]string       // the key that names each routine in link
	routines map[string]*flow.Routine       // the inverse of keys
	calls    map[*flow.Routine][]*flow.Call // calls[r][i] is the call from which site i of routine r was made
	sends    map[*flow.Routine]bool         // the routines that may lead to a publish
}

// summarize translates the routines that lead to an effect into link's form.
func summarize(p *flow.Program) *summary {
	return summarizeCalls(p, func(*flow.Call) bool { return true })
}

// summarizeCalls is like summarize, but leaves out the calls that do not count.
func summarizeCalls(p *flow.Program, counts func(*flow.Call) bool) *summary {
	s := &summary{flow: p, counts: counts, keys: map[*flow.Routine]string{}, routines: map[string]*flow.Routine{}, calls: map[*flow.Routine][]*flow.Call{}}
	s.Outboxes = p.Outboxes
	s.sends = leadingTo(p, func(c *flow.Call) bool { return counts(c) && (c.Kind == flow.Publish || c.Kind == flow.MayPublish) })
	hasEffect := leadingTo(p, func(c *flow.Call) bool { return counts(c) && c.Kind != flow.Invoke })
	for i, r := range p.Routines {
		if hasEffect[r] {
			// A key such as shop/Checkout.place$7 is shown as Checkout.place. The number tells overloads apart.
			s.keys[r] = fmt.Sprintf("%s.%s$%d", flow.ClassName(r.Class.Name), r.Name, i)
			s.routines[s.keys[r]] = r
		}
	}
	for _, r := range p.Routines {
		if hasEffect[r] {
			s.Funcs = append(s.Funcs, s.function(r))
		}
	}
	return s
}

// leadingTo returns the routines that have a call which passes a test, and their callers at any depth.
func leadingTo(p *flow.Program, passes func(*flow.Call) bool) map[*flow.Routine]bool {
	found := map[*flow.Routine]bool{}
	work := slices.DeleteFunc(slices.Clone(p.Routines), func(r *flow.Routine) bool { return !slices.ContainsFunc(r.Calls, passes) })
	for ; len(work) > 0; work = work[1:] {
		if found[work[0]] {
			continue
		}
		found[work[0]] = true
		for _, c := range work[0].Callers {
			if c.Kind == flow.Invoke {
				work = append(work, c.In)
			}
		}
	}
	return found
}

// noSite is the site index of a block that has no call with an effect.
const noSite = -1

// function translates a routine to link's form, and records the call of each site.
func (s *summary) function(r *flow.Routine) *effects.Func {
	f := &effects.Func{Key: s.keys[r], Name: r.Name, Recv: r.Class.Name, Pos: position(r, r.Line), Dependency: !hasSource(r)}
	for _, b := range r.Blocks {
		block := effects.Block{Site: noSite, Next: b.Next, Catch: b.Catch}
		if site, ok := s.site(b.Call); ok {
			block.Site = len(f.Sites)
			f.Sites = append(f.Sites, site)
			s.calls[r] = append(s.calls[r], b.Call)
		}
		f.Blocks = append(f.Blocks, block)
	}
	return f
}

// site translates a call to link's form. The result ok is false for a call that no rule needs. A call that raises or
// creates an event for after-commit listeners gets a site even without an effect: causeOf searches for writes beside it.
// A call that was not followed gets a note: note.Library if it may publish, or note.MayStore if it may write.
func (s *summary) site(c *flow.Call) (site effects.Site, ok bool) {
	if c == nil || !s.counts(c) {
		return site, false
	}
	site = effects.Site{Pos: position(c.In, c.Line), Func: c.Label, InLoop: c.InLoop}
	sends := slices.ContainsFunc(c.Targets, func(t *flow.Routine) bool { return s.sends[t] })
	switch c.Kind {
	case flow.Invoke:
		ok = s.setTargets(&site, c)
		return site, ok
	case flow.Store, flow.Change: // link reads a database call as a query with a constant text
		site.Effects = []catalog.Effect{catalog.Query}
		site.Roles = map[catalog.Role]effects.Value{catalog.SQL: {Kind: effects.Const, Text: statement(c)}}
		site.Notes = map[string]string{note.Rows: c.Table}
		return site, c.Kind == flow.Store || s.isWrittenAtCommit(c)
	case flow.Publish:
		site.Effects = []catalog.Effect{catalog.Publish}
	case flow.Cache:
		site.Effects = []catalog.Effect{catalog.CacheWrite}
	case flow.Outbox:
		site.Effects = []catalog.Effect{catalog.Outbox}
	case flow.Defer: // Spring Modulith's registry stores an event for its after-commit listeners, as an outbox does
		if sends && c.In.Class.Module.HasEventRegistry() {
			site.Effects = []catalog.Effect{catalog.Outbox}
		}
	case flow.Guess: // the event's type is unknown, so the call counts only if a possible listener publishes
		site.Notes = map[string]string{note.Library: c.Label}
		return site, sends
	case flow.MayPublish:
		site.Notes = map[string]string{note.Library: c.Label}
	case flow.MayWrite:
		site.Notes = map[string]string{note.MayStore: c.Label}
	}
	return site, true
}

// maxTargets bounds the implementations with effects that one call leads to. A call with more is not followed.
const maxTargets = 16

// setTargets gives a site the targets that have effects, and reports whether there is one.
// Several targets become the implementations of an interface that only this site calls.
func (s *summary) setTargets(site *effects.Site, c *flow.Call) bool {
	hasNoEffect := func(t *flow.Routine) bool { return s.keys[t] == "" } // only a routine with an effect has a key
	targets := slices.DeleteFunc(slices.Clone(c.Targets), hasNoEffect)
	if len(targets) == 0 {
		return false
	}
	if !c.Several {
		site.Func = s.keys[c.Targets[0]]
		return true
	}
	if len(targets) > maxTargets {
		site.Notes = map[string]string{note.MayStore: c.Label}
		if slices.ContainsFunc(targets, func(t *flow.Routine) bool { return s.sends[t] }) {
			site.Notes = map[string]string{note.Library: c.Label}
		}
		return true
	}
	s.callThroughInterface(site, c.Label, targets)
	return true
}

// callThroughInterface makes a site call an invented interface, with one invented type for each target.
// That is the form in which link takes alternative callees. The length of s.Types makes the names unique.
func (s *summary) callThroughInterface(site *effects.Site, label string, targets []*flow.Routine) {
	owner, name, _ := strings.Cut(label, ".")
	site.Func, site.Method = "", name+"()"
	site.Iface = &effects.Ref{Name: fmt.Sprintf("%d/%s", len(s.Types), owner)}
	for _, t := range targets {
		typ := &effects.Type{Name: fmt.Sprint("type ", len(s.Types)), Methods: []effects.Method{{Sig: site.Method, Func: s.keys[t]}}}
		s.Types = append(s.Types, typ)
		s.Flows = append(s.Flows, effects.Flow{Into: *site.Iface, From: &effects.Ref{Name: typ.Name}})
	}
}

// isWrittenAtCommit reports whether the change of an entity is a write of its own: a
// transaction may be open, and the routine does not save the entity by a call.
func (s *summary) isWrittenAtCommit(change *flow.Call) bool {
	saves := func(c *flow.Call) bool {
		return s.counts(c) && c.Kind == flow.Store && c.Verb.Writes() && c.Table == change.Table
	}
	return change.MayRunIn(flow.OpenTx) && !slices.ContainsFunc(change.In.Calls, saves)
}

// statement writes a call as SQL, from which link reads the verb, the table and the columns.
func statement(c *flow.Call) string {
	verb := map[sqltext.Verb]string{
		sqltext.Select: "select * from", sqltext.Insert: "insert into", sqltext.Update: "update", sqltext.Delete: "delete from", sqltext.Merge: "merge into",
	}[c.Verb]
	if verb == "" {
		return ""
	}
	if c.Table == "" {
		return verb + " ?"
	}
	return fmt.Sprintf("%s %q %s", verb, c.Table, c.Clauses)
}

func position(r *flow.Routine, line int) evctl.Position {
	if !hasSource(r) {
		return evctl.Position{File: r.Class.File}
	}
	return evctl.Position{File: r.Class.Source.File, Line: cmp.Or(line, r.Line)}
}

// subject names a routine in findings: com.example.shop.Checkout.place.
func subject(r *flow.Routine) string {
	return strings.ReplaceAll(flow.ClassName(r.Class.Name), "/", ".") + "." + r.Name
}

// display names a routine in messages: Checkout.place.
func display(r *flow.Routine) string { return path.Base(flow.ClassName(r.Class.Name)) + "." + r.Name }

// hasSource reports whether a routine was compiled from a source file of the project.
func hasSource(r *flow.Routine) bool { return r.Class.Source != nil }
