package logic

import "slices"

// A Graph is a formula under construction that may refer to itself. Build it
// with Node, Cell and Lit, close each Cell with Set, and read literals of the
// table with Resolve.
type Graph struct {
	table    *Table
	vertices []vertex
	nodes    []Node      // of vertices; the first of all conjunctions
	args     []Ref       // of vertices
	given    map[Lit]Ref // vertices of literals
	wording  wording
	lossy    bool // something that may mention names was simplified away

	// of the walk that finds components
	order, low []int32
	onStack    []bool
	stack      []int32
	lits       []Lit // of one vertex
	count      int32
}

// A wording says how a graph makes nodes of its vertices.
type wording uint8

const (
	simplified wording = iota // by Table.Make
	verbatim                  // by Table.Keep
)

// A Ref is a vertex of a graph, or, with its lowest bit set, its negation.
type Ref int32

// Not returns the negation.
func (r Ref) Not() Ref { return r ^ 1 }

type vertex struct {
	node     int32 // its place among the graph's nodes
	args     []Ref
	alias    Ref // of a cell: what it stands for
	isCell   bool
	given    bool // a literal to begin with
	resolved bool
	lit      Lit
	words    Lit // of a literal: see Verbatim
}

// NewGraph returns an empty graph over the table, in the room that a released
// one has left.
func NewGraph(t *Table) *Graph {
	if g := t.spare; g != nil {
		t.spare = nil
		return g
	}
	return &Graph{table: t, nodes: []Node{{Kind: And}}}
}

// Release leaves the graph's room to others. The graph is not used again.
func (g *Graph) Release() {
	if max(cap(g.vertices), cap(g.args)) <= maxRoom {
		g.table.spare = &Graph{
			table: g.table, vertices: g.vertices[:0], nodes: g.nodes[:1], args: g.args[:0],
			order: g.order[:0], low: g.low[:0], onStack: g.onStack[:0], stack: g.stack[:0], lits: g.lits,
		}
	}
	*g = Graph{}
}

// maxRoom bounds the vertices, and their arguments, that a table keeps room for.
const maxRoom = 1 << 16

// Len returns the number of vertices.
func (g *Graph) Len() int { return len(g.vertices) }

func (g *Graph) add(v vertex) Ref {
	g.vertices = append(roomy(g.vertices), v)
	return Ref(len(g.vertices)-1) << 1
}

// roomy doubles a full list: append adds a quarter, and so copies all five times.
func roomy[T any](list []T) []T {
	if len(list) < cap(list) {
		return list
	}
	return slices.Grow(list, len(list))
}

// Lit brings a literal of the table into the graph.
func (g *Graph) Lit(l Lit) Ref {
	if known, ok := g.given[l]; ok {
		return known
	}
	if g.given == nil {
		g.given = map[Lit]Ref{}
	}
	r := g.literal(l)
	g.given[l] = r
	return r
}

func (g *Graph) literal(l Lit) Ref {
	return g.add(vertex{given: true, resolved: true, lit: l, words: l})
}

// Given brings in a literal that says something else word for word.
func (g *Graph) Given(l, words Lit) Ref {
	if l == words {
		return g.literal(l)
	}
	g.lossy = true
	return g.add(vertex{given: true, resolved: true, lit: l, words: words})
}

// Node adds a node with its arguments, which it copies.
func (g *Graph) Node(n Node, args ...Ref) Ref {
	node := 0
	if n.Kind != And {
		node, g.nodes = len(g.nodes), append(roomy(g.nodes), n)
	}
	if len(args) > cap(g.args)-len(g.args) { // those before stay where they are
		g.args = make([]Ref, 0, max(len(args), min(2*cap(g.args), maxRoom)))
	}
	first := len(g.args)
	g.args = append(g.args, args...)
	return g.add(vertex{node: int32(node), args: g.args[first:len(g.args):len(g.args)]})
}

// Every adds that all members in the region satisfy sub.
func (g *Graph) Every(region *Region, sub Ref) Ref {
	if v := &g.vertices[sub>>1]; v.given && v.lit == v.words {
		return g.literal(g.table.Every(region, v.lit^Lit(sub&1)))
	}
	return g.Node(Node{Kind: Every, Region: region}, sub)
}

// And adds a conjunction, without a node if there is just one conjunct.
func (g *Graph) And(args ...Ref) Ref {
	if len(args) == 1 {
		return args[0]
	}
	return g.Node(Node{Kind: And}, args...)
}

// Or adds a disjunction.
func (g *Graph) Or(args ...Ref) Ref {
	negated := make([]Ref, len(args))
	for i, arg := range args {
		negated[i] = arg.Not()
	}
	return g.And(negated...).Not()
}

// Cell adds a vertex whose meaning Set tells later.
func (g *Graph) Cell() Ref { return g.add(vertex{isCell: true, alias: -1}) }

// Set closes a cell.
func (g *Graph) Set(cell, target Ref) { g.vertices[cell>>1].alias = target }

// Loops reports whether a cell would stand for itself, with no member or item in
// between, if it were set to the target; and the number of vertices looked at.
// No value can be judged by such a formula.
func (g *Graph) Loops(cell, target Ref) (loops bool, work int) {
	seen := map[Ref]bool{}
	for stack := []Ref{target}; len(stack) > 0; work++ {
		r := stack[len(stack)-1] &^ 1
		stack = stack[:len(stack)-1]
		switch v := &g.vertices[r>>1]; {
		case r == cell:
			return true, work
		case v.isCell && v.alias >= 0:
			stack = append(stack, v.alias)
		case len(v.args) > 0 && !g.nodes[v.node].Kind.Atom() && !seen[r]:
			seen[r], stack = true, append(stack, v.args...)
		}
	}
	return false, work
}

// follow looks through cells. A cell that leads to itself, or was never set,
// says nothing that can be judged.
func (g *Graph) follow(r Ref) Ref {
	start := r
	for steps := 0; g.vertices[r>>1].isCell && !g.vertices[r>>1].resolved; steps++ {
		next := g.vertices[r>>1].alias
		if next < 0 || steps > len(g.vertices) {
			v := &g.vertices[start>>1]
			v.resolved, v.lit = true, g.table.Make(Node{Kind: Opaque, Text: "a schema that is only a reference to itself"}, nil)
			return start
		}
		r = next ^ r&1
	}
	return r
}

// Resolve returns the literal of a finished part of the graph.
func (g *Graph) Resolve(r Ref) Lit {
	r = g.follow(r)
	if !g.vertices[r>>1].resolved {
		for len(g.order) < len(g.vertices) {
			g.order, g.low, g.onStack = append(g.order, 0), append(g.low, 0), append(g.onStack, false)
		}
		g.visit(int32(r >> 1))
	}
	return g.vertices[r>>1].lit ^ Lit(r&1)
}

// visit resolves the components reachable from v, bottom up (Tarjan).
func (g *Graph) visit(v int32) {
	g.count++
	g.order[v], g.low[v] = g.count, g.count
	g.stack = append(g.stack, v)
	g.onStack[v] = true
	looped := false
	for i, arg := range g.vertices[v].args {
		arg = g.follow(arg)
		g.vertices[v].args[i] = arg
		w := int32(arg >> 1)
		switch {
		case g.vertices[w].resolved:
		case g.order[w] == 0:
			g.visit(w)
			g.low[v] = min(g.low[v], g.low[w])
		case g.onStack[w]:
			g.low[v] = min(g.low[v], g.order[w])
			looped = looped || w == v
		}
	}
	if g.low[v] != g.order[v] {
		return
	}
	top := len(g.stack) - 1
	for g.stack[top] != v {
		top--
	}
	component := g.stack[top:]
	for _, w := range component {
		g.onStack[w] = false
	}
	if len(component) == 1 && !looped {
		g.resolve(v)
	} else {
		newCycle(g, component).resolve()
	}
	g.stack = g.stack[:top]
}

func (g *Graph) resolve(v int32) {
	vertex := &g.vertices[v]
	g.lits = g.lits[:0]
	for _, arg := range vertex.args {
		g.lits = append(g.lits, g.vertices[arg>>1].lit^Lit(arg&1))
	}
	vertex.lit, vertex.resolved = g.make(g.nodes[vertex.node], g.lits), true
}

func (g *Graph) make(n Node, args []Lit) Lit {
	if g.wording == verbatim {
		return g.table.Keep(n, args)
	}
	losses := g.table.losses
	made := g.table.Make(n, args)
	g.lossy = g.lossy || g.table.losses != losses
	return made
}
