package trace

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Declaration is the graph of a function and its literals, with the sites of its calls.
// The graph is empty if the function has no body that is known.
type Declaration struct {
	lineage.Graph
	Func  *link.Func         // nil if the graph is empty
	Funcs []*link.Func       // with the literals, once for each list of type arguments
	Sites map[int]*link.Site // by the node of the call
	Calls map[*link.Site]int // the node of each site

	targets map[int][]*link.Func // by the node of a call: the callees that link has found
	named   map[name]int
	users   [][]int // by node; built on first use
}

// A name identifies a Param, Return, Exit or literal Func.
type name struct {
	op    lineage.Op
	key   string // of the function
	index int    // the number of the operand or the result
}

// Declaration returns the declaration that is or contains the function with a key.
func (t *Tracer) Declaration(key string) *Declaration {
	key = naming.Declaration(key)
	if t.declarations[key] == nil {
		t.declarations[key] = newDeclaration(key, t.funcs[key])
	}
	return t.declarations[key]
}

func newDeclaration(key string, funcs []*link.Func) *Declaration {
	d := &Declaration{
		Func: withKey(funcs, key), Funcs: funcs,
		Sites: map[int]*link.Site{}, Calls: map[*link.Site]int{},
		targets: map[int][]*link.Func{}, named: map[name]int{},
	}
	if d.Func != nil {
		d.Graph = lineage.Decode(d.Func.Lineage)
	}
	calls := map[lineage.Place]int{}
	for i := range d.Graph {
		switch n := &d.Graph[i]; n.Op {
		case lineage.Call:
			calls[n.At] = i
		case lineage.Param, lineage.Return, lineage.Exit, lineage.Func:
			d.named[name{op: n.Op, key: n.Text, index: n.Index}] = i
		}
	}
	for _, f := range funcs {
		for _, s := range f.Sites {
			call, ok := calls[lineage.Place{Line: s.Pos.Line, Column: s.Pos.Column}]
			isCall := s.Notes[note.Store] == "" // other sites are assignments
			if ok && isCall {
				d.addSite(call, s)
			}
		}
	}
	return d
}

// addSite records a site of a call. In a generic function a call has several sites, and the first resolved one counts.
func (d *Declaration) addSite(call int, s *link.Site) {
	d.Calls[s] = call
	if old := d.Sites[call]; old == nil || IsUnresolved(old) {
		d.Sites[call] = s
	}
	for _, t := range s.Targets {
		isListed := withKey(d.targets[call], t.Key) != nil
		if !isCallback(t) && !isListed {
			d.targets[call] = append(d.targets[call], t.Func)
		}
	}
}

// isCallback reports whether a site passes a target as an argument, as lib.Run(f) passes f, instead of calling it.
func isCallback(t link.Target) bool { return t.Arg >= 0 }

// IsUnresolved reports whether a site has neither a callee nor an effect from the catalogue.
func IsUnresolved(s *link.Site) bool { return len(s.Targets) == 0 && len(s.Site.Effects) == 0 }

// HasBody reports whether the body of the function is known.
func (d *Declaration) HasBody() bool { return len(d.Graph) > 0 }

// FuncWithKey returns the declared function or the literal with a key, or nil.
func (d *Declaration) FuncWithKey(key string) *link.Func { return withKey(d.Funcs, key) }

// Position returns a place of the declaration with its file.
func (d *Declaration) Position(at lineage.Place) evctl.Position {
	return evctl.Position{File: d.Func.Pos.File, Line: at.Line, Column: at.Column}
}

// Find returns the Param, Return or Exit node of a function, or 0.
func (d *Declaration) Find(op lineage.Op, key string, index int) int {
	return d.named[name{op, key, index}]
}

// lookup is like Find, and reports whether the function has the node.
func (d *Declaration) lookup(op lineage.Op, key string, index int) (node int, ok bool) {
	node, ok = d.named[name{op, key, index}]
	return node, ok
}

// findLiteral returns the Func node with a function's key, such as the node of a function literal, or 0.
func (d *Declaration) findLiteral(key string) int { return d.Find(lineage.Func, key, 0) }

// Users returns the nodes that have a node as an input. For a Call, they include the writers that the call has written to.
func (d *Declaration) Users(node int) []int {
	if d.users == nil {
		d.indexUsers()
	}
	return d.users[node]
}

func (d *Declaration) indexUsers() {
	d.users = make([][]int, len(d.Graph))
	for user := range d.Graph {
		n := &d.Graph[user]
		inputs := n.In
		if n.Is(lineage.Written) { // w after w.Write(data)
			writingCall := n.With
			inputs = slices.Concat(inputs, writingCall)
		}
		for i, in := range inputs {
			isZero := in == 0 // all zero values share node 0, so its users are unrelated
			isRepeated := slices.Index(inputs, in) < i
			if !isZero && !isRepeated {
				d.users[in] = append(d.users[in], user)
			}
		}
	}
}

// withKey returns the first function with a key, or nil.
func withKey(funcs []*link.Func, key string) *link.Func {
	for _, f := range funcs {
		if f.Key == key {
			return f
		}
	}
	return nil
}
