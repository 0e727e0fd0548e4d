package flow

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A graph builds the control-flow graph of one routine.
type graph struct {
	*reader
	routine *judge.Routine
	scope   *resolve.Scope        // the routine's scope, or that of a lambda in the routine
	ends    []int                 // the blocks that lead to the next block
	jumps   map[syntax.Kind][]int // the blocks that wait for the target of a Break, Continue or Return
	changed map[string]bool       // the objects, by their source text, of which the routine has assigned an attribute

	mayChange bool // the code so far does more than query
}

// block appends a block, whose call may be nil, and returns the block's index.
func (g *graph) block(c *judge.Call) int {
	index := len(g.routine.Blocks)
	for _, end := range g.ends {
		g.routine.Blocks[end].Next = append(g.routine.Blocks[end].Next, index)
	}
	g.routine.Blocks = append(g.routine.Blocks, judge.Block{Call: c})
	g.ends = []int{index}
	return index
}

// join adds paths that lead to the next block.
func (g *graph) join(ends []int) {
	g.ends = slices.Concat(g.ends, ends)
	slices.Sort(g.ends)
	g.ends = slices.Compact(g.ends)
}

// mark changes the calls from the block first on.
func (g *graph) mark(first int, change func(*judge.Call)) {
	for _, b := range g.routine.Blocks[first:] {
		if b.Call != nil {
			change(b.Call)
		}
	}
}

func (g *graph) position(n *syntax.Node) evctl.Position {
	return evctl.Position{File: g.routine.Pos.File, Line: n.Line, Column: n.Column}
}

// walk adds the statements or expressions that can be reached.
func (g *graph) walk(nodes ...*syntax.Node) {
	for _, n := range nodes {
		if n == nil || len(g.ends) == 0 {
			continue
		}
		switch n.Kind {
		case syntax.Class, syntax.Lambda: // each has its own routine
		case syntax.Function:
			g.decorate(n)
		case syntax.If, syntax.Conditional:
			g.walk(n.Value)
			g.branch(n.Body, n.Else)
		case syntax.Match:
			g.walk(n.Value)
			g.branch(append(slices.Collect(slices.Chunk(n.Args, 1)), nil)...)
		case syntax.For, syntax.While:
			g.loop(n)
		case syntax.Try:
			g.try(n)
		case syntax.Break, syntax.Continue, syntax.Return, syntax.Raise:
			g.walk(n.Value)
			g.jumps[n.Kind], g.ends = append(g.jumps[n.Kind], g.ends...), nil
		case syntax.Assign:
			g.walk(n.Value)
			g.assign(n.Args)
		case syntax.Call:
			g.callExpression(n)
		case syntax.With:
			earlierReturns := len(g.jumps[syntax.Return])
			g.walk(n.Value)
			g.walk(n.Body...)
			for _, method := range []string{"__exit__", "__aexit__"} {
				g.leaveWrapper(n, g.names.Callees(g.scope, &syntax.Node{Kind: syntax.Attribute, Value: n.Value, Text: method}), earlierReturns)
			}
		default:
			g.mayChange = g.mayChange || n.Is(syntax.Other) // such as "del"
			for child := range n.Children() {
				g.walk(child)
			}
		}
	}
}

// callExpression adds a call and its operands. The workers that a service starts are independent of each other.
func (g *graph) callExpression(n *syntax.Node) {
	switch name, isStartup := n.Value.Text, g.catalog.customs["startup"](g.routine.Name); {
	case isStartup && g.catalog.customs["spawn"](name):
	case isStartup && name == "gather":
		g.branch(slices.Collect(slices.Chunk(n.Args, 1))...)
	case name == "setattr" && len(n.Args) > 0:
		g.walk(n.Args...)
		g.assign([]*syntax.Node{{Kind: syntax.Attribute, Line: n.Line, Column: n.Column, Value: n.Args[0], Text: name}})
	default:
		g.walk(n.Value)
		g.walk(n.Args...)
		g.call(n.Value, n.Args)
		g.mayChange = g.mayChange || g.scopesOf(n, resolve.Library, resolve.Instance) == nil // a query gives rows of a class
	}
}

// leaveWrapper adds what a decorator's wrapper or an __exit__ method does after the wrapped code.
func (g *graph) leaveWrapper(at *syntax.Node, wrappers []*resolve.Scope, earlierReturns int) {
	if wrappers != nil {
		g.finally(earlierReturns, func() { g.invoke(at, wrappers) })
		g.wrappers[g.routine.Blocks[len(g.routine.Blocks)-1].Call] = len(g.changed) > 0
	}
}

// branch adds alternatives, of which one runs.
func (g *graph) branch(arms ...[]*syntax.Node) {
	start, ends := g.ends, []int(nil)
	for _, arm := range arms {
		g.ends = start
		g.walk(arm...)
		ends = append(ends, g.ends...)
	}
	g.join(ends)
}

// loop adds a loop without its back edge: a write for one item and a publish for the next are no pair.
func (g *graph) loop(n *syntax.Node) {
	breaks, continues := g.jumps[syntax.Break], g.jumps[syntax.Continue]
	g.jumps[syntax.Break], g.jumps[syntax.Continue] = nil, nil
	g.walk(n.Value)
	head := g.block(nil)
	g.walk(n.Body...)
	g.mark(head, func(c *judge.Call) { c.InLoop = true })
	g.join(g.jumps[syntax.Continue])
	g.join([]int{head})
	exits := g.jumps[syntax.Break]
	g.jumps[syntax.Break], g.jumps[syntax.Continue] = breaks, continues
	g.walk(n.Else...)
	g.join(exits)
}

// try adds a try statement. A handler starts from the state before the body, since a handler reacts to the
// failure of the body as a whole: a report of a failed write, or a record of a failed send, is no second step.
func (g *graph) try(n *syntax.Node) {
	raises := func(handler *syntax.Node) bool {
		return len(handler.Body) > 0 && handler.Body[len(handler.Body)-1].Is(syntax.Raise)
	}
	start, earlierReturns := g.block(nil), len(g.jumps[syntax.Return])
	g.walk(n.Body...)
	if slices.ContainsFunc(n.Args, func(handler *syntax.Node) bool { return !raises(handler) }) {
		g.mark(start, func(c *judge.Call) { c.Swallowed = true })
	}
	g.walk(n.Else...)
	for _, handler := range n.Args {
		ends := g.ends
		g.ends = nil
		first := g.block(nil)
		g.routine.Blocks[start].Catch = append(g.routine.Blocks[start].Catch, first)
		g.walk(handler.Body...)
		if raises(handler) {
			g.mark(first, func(c *judge.Call) { c.EndsInThrow = true })
		}
		g.join(ends)
	}
	g.finally(earlierReturns, func() { g.walk(n.Finally...) })
}

// finally adds blocks that run after the returns of a statement too. A path that has returned must not go on after the statement.
func (g *graph) finally(earlierReturns int, add func()) {
	ends := g.ends
	g.join(g.jumps[syntax.Return][earlierReturns:])
	add()
	if len(g.jumps[syntax.Return]) > earlierReturns {
		g.ends = ends
	}
}
