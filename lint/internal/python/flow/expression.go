package flow

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// maxSteps bounds the assignments that lead from a name to its value. Assignments may form a cycle.
const maxSteps = 4

// origin follows a name or an attribute to the first expression that was assigned to it.
func (g *graph) origin(n *syntax.Node) resolve.Expression {
	return g.follow(resolve.Expression{Scope: g.scope, Node: n})
}

func (r *reader) follow(e resolve.Expression) resolve.Expression {
	for range maxSteps {
		assigned := r.names.Assigned(e.Scope, e.Node)
		i := slices.IndexFunc(assigned, func(a resolve.Expression) bool { return !a.Node.Is(syntax.Constant) })
		if i < 0 {
			break
		}
		e = assigned[i]
	}
	return e
}

// scopesOf returns the definitions of those values of an expression that have one of the kinds.
func (g *graph) scopesOf(n *syntax.Node, kinds ...resolve.Kind) (scopes []*resolve.Scope) {
	for _, v := range g.names.Values(g.scope, n) {
		if v.Scope != nil && slices.Contains(kinds, v.Kind) && !slices.Contains(scopes, v.Scope) {
			scopes = append(scopes, v.Scope)
		}
	}
	return scopes
}

// contains reports whether a node or a descendant passes a test.
func contains(n *syntax.Node, passes func(*syntax.Node) bool) (found bool) {
	n.Walk(func(part *syntax.Node) bool {
		found = found || passes(part)
		return !found
	})
	return found
}

// sourceText returns an expression in the form of a library path: self.tables[].get().
func sourceText(n *syntax.Node) string {
	switch n.Kind {
	case syntax.Name:
		return n.Text
	case syntax.Attribute:
		return sourceText(n.Value) + "." + n.Text
	case syntax.Call:
		return sourceText(n.Value) + "()"
	case syntax.Subscript:
		return sourceText(n.Value) + "[]"
	}
	return "_"
}

// dottedName returns a path without calls and subscripts.
func dottedName(path string) string {
	return strings.ReplaceAll(strings.ReplaceAll(path, "()", ""), "[]", "")
}

var wordBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])`)

func snakeCase(name string) string {
	return strings.ToLower(wordBoundary.ReplaceAllString(name, "$1${3}_$2$4"))
}
