// Package transaction finds the transaction in which each write runs. It runs the wiring of a
// function symbolically, into its callees, and follows handles through variables, fields, closures
// and contexts. What it does not follow is unknown, and proves nothing.
package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A State is the answer about one write.
type State int

// The states, from the best to the worst.
const (
	Safe State = iota
	Undecided
	Unsafe
)

// A Verdict is a state with its explanation.
type Verdict struct {
	State  State
	Reason string // unless it is unsafe
	Remedy string // of an undecided one, unless passing the transaction decides it

	Related []evctl.Related // the other function that an unfinished proof needs
}

func undecided(reason, remedy string) Verdict {
	return Verdict{State: Undecided, Reason: reason, Remedy: remedy}
}

// An index holds the functions of a program, and the runs made so far.
type index struct {
	program    *link.Program
	funcs      map[string]*link.Func // by key; methods also by receiver and name
	code       map[string]*wiring.Node
	sites      map[*link.Func]map[evctl.Position]*link.Site
	scheduler  *scheduler
	mayLeak    []*link.Func // see leak
	lookalikes *relay.Lookalikes
}

func newIndex(p *link.Program, budget Budget) *index {
	x := &index{program: p, lookalikes: relay.NewLookalikes(p), code: map[string]*wiring.Node{}, sites: map[*link.Func]map[evctl.Position]*link.Site{}}
	x.scheduler = &scheduler{budget: budget, execute: x.execute, outcomes: map[task]outcome{}}
	return x
}

// function returns the function with a key, with the type arguments of a site's target if there is one.
func (x *index) function(key string, s *link.Site) *link.Func {
	if x.funcs == nil {
		x.funcs = map[string]*link.Func{}
		for _, f := range slices.Concat(x.program.Funcs, x.program.Dependencies) {
			if !f.Library {
				x.funcs[f.Key] = f
			}
			if !f.Library && f.Recv != "" && f.Outer == "" {
				x.funcs[f.Recv+"."+lastName(f.Name)] = f
			}
		}
	}
	f := x.funcs[key]
	if s != nil && f != nil {
		if i := slices.IndexFunc(s.Targets, func(t link.Target) bool { return t.Key == f.Key }); i >= 0 {
			return s.Targets[i].Func
		}
	}
	return f
}

// declaration returns the declared function around a closure, or else the function itself.
func (x *index) declaration(f *link.Func) *link.Func {
	key, _, _ := strings.Cut(f.Key, "$")
	if outer := x.function(key, nil); f.Outer != "" && outer != nil {
		return outer
	}
	return f
}

// body returns the wiring of a function or closure, or nil.
func (x *index) body(f *link.Func) *wiring.Node {
	if _, ok := x.code[f.Key]; !ok {
		x.code[f.Key] = nil
		visit(wiring.Decode(x.declaration(f).Wiring), func(n *wiring.Node) {
			if n.Op == wiring.Literal {
				x.code[n.Name] = n
			}
		})
	}
	return x.code[f.Key]
}

func visit(n *wiring.Node, do func(*wiring.Node)) {
	if n != nil {
		do(n)
		for i := range n.Kids {
			visit(&n.Kids[i], do)
		}
	}
}

// site returns the site of the call at a position, or nil.
func (x *index) site(f *link.Func, at evctl.Position) *link.Site {
	if x.sites[f] == nil {
		x.sites[f] = map[evctl.Position]*link.Site{}
		for _, s := range f.Sites {
			if old := x.sites[f][s.Pos]; len(s.Effects)+len(s.Targets) > 0 || old == nil && (s.Func != "" || s.Iface != nil) {
				x.sites[f][s.Pos] = s
			}
		}
	}
	return x.sites[f][at]
}

func has(list []*link.Effect, kinds ...catalog.Effect) bool {
	return slices.ContainsFunc(list, func(e *link.Effect) bool { return slices.Contains(kinds, e.Kind) })
}

func lastName(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }
