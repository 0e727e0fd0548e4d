package flow

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

var (
	statementBuilder = regexp.MustCompile(`\.(?:(insert|update|delete)|select|query|union|union_all)\(\)`)
	statementClauses = regexp.MustCompile(`(?s)\b(set|where|on conflict)\b.*`)
	placeholder      = regexp.MustCompile(`\{\w*\}`)
)

// statement reads the SQL text or the SQLAlchemy statement among the first two arguments of a call.
// Of the statements that a variable has held, the last counts.
func (g *graph) statement(c *call) (verb sqltext.Verb, table, clauses string) {
	for _, arg := range c.args[:min(2, len(c.args))] {
		for _, v := range slices.Backward(g.names.Values(g.scope, arg)) {
			if builder := statementBuilder.FindStringSubmatch(v.Path); builder != nil {
				return cmp.Or(sqltext.Verb(builder[1]), sqltext.Select), cmp.Or(g.classTable(v.Scope), g.outboxTable(arg)), ""
			}
		}
		for _, e := range slices.Backward(append([]resolve.Expression{{Scope: g.scope, Node: arg}}, g.names.Assigned(g.scope, arg)...)) {
			appends := func(n *syntax.Node) bool { return n.Is(syntax.Assign) && n.Text == "+" && n.Value == e.Node }
			if e.Node != arg && contains(g.scope.Node, appends) {
				continue
			}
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
		return placeholder.ReplaceAllLiteralString(n.Text, sqltext.Hole)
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
