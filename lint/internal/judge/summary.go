package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// A summary is a program in the form that link takes, without the routines that reach no effect.
type summary struct {
	pkg        effects.Package
	keys       map[*Routine]string  // the key that names each routine in link
	routines   map[string]*Routine  // the inverse of keys
	calls      map[*Routine][]*Call // calls[r][i] is the call from which site i of routine r was made
	sends      map[*Routine]bool    // the routines that may lead to a publish
	declarable []*Call              // the calls that an entry of lint.sinks would decide
}

// summarize translates the routines that lead to an effect into link's form.
func summarize(code Code) *summary {
	s := &summary{keys: map[*Routine]string{}, routines: map[string]*Routine{}, calls: map[*Routine][]*Call{}, sends: Senders(code.Routines)}
	s.pkg = effects.Package{Outboxes: code.Outboxes, Directives: code.Directives}
	hasEffect := leadingTo(code.Routines, func(r *Routine) bool {
		return r.Keep || slices.ContainsFunc(r.Blocks, func(b Block) bool { return b.Call != nil && b.Call.Kind != Invoke })
	})
	for i, r := range code.Routines {
		if hasEffect[r] {
			// A key such as shop/Checkout.place$7 is shown as Checkout.place. The number tells overloads apart.
			s.keys[r] = fmt.Sprintf("%s.%s$%d", r.Owner, r.Name, i)
			s.routines[s.keys[r]] = r
		}
	}
	for _, r := range code.Routines {
		if hasEffect[r] {
			s.pkg.Funcs = append(s.pkg.Funcs, s.function(r))
		}
	}
	return s
}

// Senders returns the routines that may lead to a publish. A guess among the listeners of an event does not count.
func Senders(routines []*Routine) map[*Routine]bool {
	sends := func(b Block) bool {
		return b.Call != nil && (b.Call.Kind == Publish || b.Call.Kind == MayPublish && len(b.Call.Targets) == 0)
	}
	return leadingTo(routines, func(r *Routine) bool { return slices.ContainsFunc(r.Blocks, sends) })
}

// leadingTo returns the routines that pass a test, and their callers at any depth.
func leadingTo(routines []*Routine, passes func(*Routine) bool) map[*Routine]bool {
	callers := map[*Routine][]*Routine{}
	for _, r := range routines {
		for callee := range r.Callees {
			callers[callee] = append(callers[callee], r)
		}
	}
	found := map[*Routine]bool{}
	work := slices.DeleteFunc(slices.Clone(routines), func(r *Routine) bool { return !passes(r) })
	for ; len(work) > 0; work = work[1:] {
		if r := work[0]; !found[r] {
			found[r] = true
			work = append(work, callers[r]...)
		}
	}
	return found
}

// noSite is the site index of a block that has no call with an effect.
const noSite = -1

// function translates a routine to link's form, and records the call of each site.
func (s *summary) function(r *Routine) *effects.Func {
	f := &effects.Func{Key: s.keys[r], Name: r.Name, Recv: r.Class, Pos: r.Pos, Dependency: r.Dependency}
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

// site translates a call to link's form. The result ok is false for a call that no rule needs.
func (s *summary) site(c *Call) (site effects.Site, ok bool) {
	if c == nil {
		return site, false
	}
	if c.Match != "" && (c.Kind == MayPublish || c.Kind == MayWrite) {
		s.declarable = append(s.declarable, c)
	}
	site = effects.Site{Pos: c.Pos, Func: c.Label, InLoop: c.InLoop}
	switch c.Kind {
	case Invoke:
		ok = s.setTargets(&site, c)
		return site, ok
	case Store: // link reads a database call as a query with a constant text
		site.Effects = []catalog.Effect{catalog.Query}
		site.Roles = map[catalog.Role]effects.Value{catalog.SQL: {Kind: effects.Const, Text: statement(c)}}
		site.Notes = map[string]string{note.Rows: c.Table}
	case Publish:
		site.Effects = []catalog.Effect{catalog.Publish}
	case Cache:
		site.Effects = []catalog.Effect{catalog.CacheWrite}
	case Outbox:
		site.Effects = []catalog.Effect{catalog.Outbox}
	case MayPublish:
		site.Notes = map[string]string{note.Library: c.Label}
	case MayWrite:
		site.Notes = map[string]string{note.MayStore: c.Label}
	}
	return site, true
}

// hideReads removes the names of some tables from their reads, so that link infers no relay of those tables.
func (s *summary) hideReads(tables []string) {
	for _, f := range s.pkg.Funcs {
		for i, c := range s.calls[s.routines[f.Key]] {
			if c.Verb == sqltext.Select && slices.Contains(tables, c.Table) {
				unnamed := *c
				unnamed.Table = ""
				f.Sites[i], _ = s.site(&unnamed)
			}
		}
	}
}

// maxTargets bounds the implementations with effects that one call leads to. A call with more is not followed.
const maxTargets = 16

// setTargets gives a site the targets that have effects, and reports whether there is one.
// Several targets become the implementations of an interface that only this site calls.
func (s *summary) setTargets(site *effects.Site, c *Call) bool {
	hasNoEffect := func(t *Routine) bool { return s.keys[t] == "" } // only a routine with an effect has a key
	targets := slices.DeleteFunc(slices.Clone(c.Targets), hasNoEffect)
	if len(targets) == 0 {
		return false
	}
	if !c.Several && len(c.Targets) == 1 {
		site.Func = s.keys[c.Targets[0]]
		return true
	}
	if len(targets) > maxTargets {
		site.Notes = map[string]string{note.MayStore: c.Label}
		if slices.ContainsFunc(targets, func(t *Routine) bool { return s.sends[t] }) {
			site.Notes = map[string]string{note.Library: c.Label}
		}
		return true
	}
	s.callThroughInterface(site, c.Label, targets)
	return true
}

// callThroughInterface makes a site call an invented interface, with one invented type for each target.
// That is the form in which link takes alternative callees. The length of s.pkg.Types makes the names unique.
func (s *summary) callThroughInterface(site *effects.Site, label string, targets []*Routine) {
	owner, name, _ := strings.Cut(label, ".")
	site.Func, site.Method = "", name+"()"
	site.Iface = &effects.Ref{Name: fmt.Sprintf("%d/%s", len(s.pkg.Types), owner)}
	for _, t := range targets {
		typ := &effects.Type{Name: fmt.Sprint("type ", len(s.pkg.Types)), Methods: []effects.Method{{Sig: site.Method, Func: s.keys[t]}}}
		s.pkg.Types = append(s.pkg.Types, typ)
		s.pkg.Flows = append(s.pkg.Flows, effects.Flow{Into: *site.Iface, From: &effects.Ref{Name: typ.Name}})
	}
}

// statement writes a call as SQL, from which link reads the verb, the table and the columns.
func statement(c *Call) string {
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
