package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// This file follows the functions that other code calls: callbacks, and the receivers of signals.

// callbacks adds a call of each function among the arguments.
func (g *graph) callbacks(args []*syntax.Node) {
	for _, arg := range args {
		switch {
		case arg.Is(syntax.Keyword):
			g.callbacks([]*syntax.Node{arg.Value})
		case arg.Is(syntax.Lambda):
			outer := g.scope
			g.scope = g.names.ScopeOf(arg)
			g.inlined[g.scope] = true
			g.walk(arg.Body[0].Value)
			g.scope = outer
		case arg.Is(syntax.Call) && arg.Value.Text == "partial" && len(arg.Args) > 0:
			g.call(arg.Args[0], arg.Args[1:])
		case arg.Is(syntax.Attribute) || g.scopesOf(arg, resolve.Function) != nil:
			g.call(arg, nil)
		default:
			if e, _ := g.catalog.lookup(g.resolveCall(arg, nil)); e == job { // a workflow of Celery is callable
				g.call(arg, nil)
			}
		}
	}
}

// callsParameter reports whether a function calls one of its parameters, or has on_commit call one.
func (r *reader) callsParameter(f *resolve.Scope) bool {
	calls, isKnown := r.runners[f]
	if isKnown {
		return calls
	}
	isParameter := func(n *syntax.Node) bool {
		return n.Is(syntax.Name) && n.Text != "cls" && slices.ContainsFunc(f.Node.Args, func(p *syntax.Node) bool { return p.Text == n.Text })
	}
	r.runners[f] = contains(f.Node, func(n *syntax.Node) bool {
		return n.Is(syntax.Call) && (isParameter(n.Value) || n.Value.Text == "on_commit" && slices.ContainsFunc(n.Args, isParameter))
	})
	return r.runners[f]
}

// decorate applies the decorators of a function that connect it to a signal, or run it after the commit.
func (g *graph) decorate(function *syntax.Node) {
	for _, decorator := range function.Decorators {
		c := g.resolveCall(decorator, nil)
		if decorator.Is(syntax.Call) {
			c = g.resolveCall(decorator.Value, decorator.Args)
		}
		switch e, _ := g.catalog.lookup(c); e {
		case connect:
			g.connect(c, g.names.ScopeOf(function))
		case onCommit:
			g.invoke(decorator, []*resolve.Scope{g.names.ScopeOf(function)})
		}
	}
}

// connect makes functions the receivers of the signals that a call names. The receiver of a model's signal starts with the write.
func (g *graph) connect(c *call, functions ...*resolve.Scope) {
	for _, routine := range g.routinesOf(functions) {
		for _, operand := range slices.Concat(c.args, []*syntax.Node{c.receiver}) {
			operand.Walk(func(n *syntax.Node) bool {
				verb, _ := g.catalog.lookup(&call{name: strings.ToLower(n.Text), paths: []string{"signal"}})
				if sqltext.Verb(verb).Writes() && strings.Contains(n.Text, "_") {
					routine.Blocks[0].Call = &judge.Call{Kind: judge.Store, Pos: routine.Pos, Label: n.Text, Verb: sqltext.Verb(verb), Table: g.modelTable(c.args...)}
				} else if created := g.origin(n).Node; created.Is(syntax.Call) {
					g.receivers[created] = append(g.receivers[created], routine)
				}
				return true
			})
		}
	}
}
