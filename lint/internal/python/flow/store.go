package flow

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// This file gives a call of a database its verb.

var (
	statementBuilder = regexp.MustCompile(`\.(?:(insert|update|delete)|select|query|union|union_all)\b`)
	statementClauses = regexp.MustCompile(`(?s)\b(set|where|on conflict)\b.*`)
	statementRunner  = regexp.MustCompile(`exec|fetch|query|sql`)
)

// store adds a call of a database.
func (g *graph) store(c *call, e effect, site *judge.Call) {
	site.Kind, site.Verb = judge.Store, sqltext.Verb(e)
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
	if statementRunner.MatchString(c.name) {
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

// statement reads the SQL text or the SQLAlchemy statement among the first two arguments of a call.
// Of the statements that a variable has held, the last counts.
func (g *graph) statement(c *call) (verb sqltext.Verb, table, clauses string) {
	for _, arg := range c.args[:min(2, len(c.args))] {
		for _, v := range slices.Backward(g.names.Values(g.scope, arg)) {
			if builder := statementBuilder.FindStringSubmatch(v.Path); builder != nil && strings.Contains(v.Path, "sql") {
				return cmp.Or(sqltext.Verb(builder[1]), sqltext.Select), cmp.Or(g.classTable(v.Scope), g.outboxTable(arg)), ""
			}
		}
		for _, e := range slices.Backward(append([]resolve.Expression{{Scope: g.scope, Node: arg}}, g.names.Assigned(g.scope, arg)...)) {
			text := g.text(e, maxSteps)
			s := sqltext.Read(text)
			if s.Verb == sqltext.Select || s.Verb.Writes() {
				return s.Verb, s.Table, statementClauses.FindString(sqltext.Normalize(text))
			}
			verb = cmp.Or(verb, s.Verb)
		}
	}
	return verb, "", ""
}

// text returns the string that an expression gives, with holes for the unknown parts.
func (r *reader) text(e resolve.Expression, depth int) string {
	e = r.follow(e)
	n, parts := e.Node, e.Node.Args
	switch {
	case n.Is(syntax.String):
		return n.Text
	case depth == 0:
		return sqltext.Hole
	case n.Is(syntax.Format), n.Is(syntax.Operator) && n.Text == "+":
	case n.Is(syntax.Keyword):
		parts = []*syntax.Node{n.Value}
	case n.Is(syntax.Call) && n.Value.Is(syntax.Attribute) && slices.Contains([]string{"format", "bindparams", "strip"}, n.Value.Text):
		parts = []*syntax.Node{n.Value.Value}
	case len(parts) > 0 && (n.Is(syntax.Call) || n.Is(syntax.Operator)): // text("…") or "…" % values
		parts = parts[:1]
	default:
		return sqltext.Hole
	}
	var text strings.Builder
	for _, part := range parts {
		if text.Len() < maxText {
			text.WriteString(r.text(resolve.Expression{Scope: e.Scope, Node: part}, depth-1))
		}
	}
	return text.String()
}

// maxText is the length from which no further part is added to a string.
const maxText = 4096

// assign adds an update for each assigned column of a loaded SQLAlchemy object, which the session writes without a call.
func (g *graph) assign(targets []*syntax.Node) {
	for _, target := range targets {
		if !target.Is(syntax.Attribute) || g.routine.Name == "__init__" {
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
