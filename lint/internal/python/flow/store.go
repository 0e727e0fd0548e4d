package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// This file gives a call of a database its verb.

// store adds a call of a database.
func (g *graph) store(c *call, e effect, site *judge.Call) {
	site.Kind, site.Verb = judge.Store, sqltext.Verb(e)
	site.Extended = g.catalog.customs["extended"](site.Match)
	switch e {
	case execute:
		if site.Verb, site.Table, site.Clauses = g.statement(c); site.Verb == sqltext.Unknown && len(c.args) > 0 {
			site.Kind = judge.MayWrite
		} else if site.Verb != sqltext.Select && !site.Verb.Writes() {
			return
		}
	case commit:
		if contains(g.scope.Node, func(n *syntax.Node) bool { return n.Is(syntax.Yield) }) {
			return // a context manager commits after reads too
		}
		if !g.mayChange && slices.ContainsFunc(g.routine.Blocks, func(b judge.Block) bool { return b.Call != nil && b.Call.Verb == sqltext.Select }) {
			return // the commit only ends a read
		}
		site.Verb, g.commits[site] = sqltext.Update, true
	case read:
		site.Verb, site.Table = sqltext.Select, g.table(c)
	case save, add:
		site.Verb, site.Table = sqltext.Insert, g.table(c)
		row := c.receiver
		if len(c.args) > 0 && !c.args[0].Is(syntax.Keyword) {
			row = c.args[0]
		}
		if row != nil && !g.isNew(row) && (row == c.receiver || g.changed[sourceText(row)]) {
			site.Verb = sqltext.Update
		}
	default:
		site.Table = g.table(c)
	}
	g.block(site)
}

// wrappedEffect returns the effect of a call that says more than the callee's own code, such as
// db.run_query("INSERT …") or a method that an outbox inherits. Other calls give the result unknown.
func (g *graph) wrappedEffect(c *call) effect {
	if slices.ContainsFunc(g.scopesOf(c.callee, resolve.Class), g.isMapped) {
		return none // a constructor sets the columns of an object that no session has yet
	}
	if slices.ContainsFunc(c.targets[0].Node.Decorators, func(n *syntax.Node) bool { return isOutboxName(n.Text) }) {
		return outbox // a decorator such as @save_to_outbox stores the call for a relay
	}
	if g.catalog.customs["statement-runner"](c.name) {
		if _, table, _ := g.statement(c); table != "" {
			return execute
		}
	}
	isOutboxCode := func(s *resolve.Scope) bool { return isOutboxName(s.Node.Text) }
	if class := c.targets[0].Class(); class != nil && !isOutboxCode(class) &&
		slices.ContainsFunc(g.scopesOf(c.receiver, resolve.Instance, resolve.Class), isOutboxCode) {
		if e, _ := g.catalog.lookup(&call{name: c.name, paths: []string{"outbox"}}); e != mayPublish {
			return e
		}
	}
	return unknown
}

// assign adds an update for each assigned column of a loaded SQLAlchemy object, which the session writes without a call.
func (g *graph) assign(targets []*syntax.Node) {
	for _, target := range targets {
		g.mayChange = g.mayChange || !target.Is(syntax.Name)
		if !target.Is(syntax.Attribute) || g.catalog.customs["getter"](g.routine.Name) {
			continue
		}
		g.changed[sourceText(target.Value)] = true
		classes := g.scopesOf(target.Value, resolve.Instance)
		if len(classes) == 1 && g.isMapped(classes[0]) && !strings.HasPrefix(target.Text, "_") && !g.isNew(target.Value) {
			g.block(&judge.Call{
				Kind: judge.Store, Pos: g.position(target), Label: classes[0].Node.Text + "." + target.Text,
				Verb: sqltext.Update, Table: g.classTable(classes[0]), Clauses: "set " + target.Text + " = ?",
			})
		}
	}
}

// isNew reports whether an expression gives the result of a constructor.
func (g *graph) isNew(n *syntax.Node) bool {
	e := g.origin(n)
	return e.Node.Is(syntax.Call) && slices.ContainsFunc(g.names.Values(e.Scope, e.Node.Value), func(v resolve.Value) bool { return v.Kind == resolve.Class })
}
