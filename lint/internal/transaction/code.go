package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A codeIndex looks up the functions, bodies and call sites of a program. Its tables fill on demand.
type codeIndex struct {
	program    *link.Program
	lookalikes *relay.Lookalikes       // finds the writes that may be outbox inserts
	funcs      map[string]*link.Func   // by key; methods also by receiver and name
	bodies     map[string]*wiring.Node // by key
	sites      map[*link.Func]map[evctl.Position]*link.Site
}

func newCodeIndex(p *link.Program) *codeIndex {
	return &codeIndex{
		program:    p,
		lookalikes: relay.NewLookalikes(p),
		bodies:     map[string]*wiring.Node{},
		sites:      map[*link.Func]map[evctl.Position]*link.Site{},
	}
}

// function returns the function that has a key, or nil.
func (x *codeIndex) function(key string) *link.Func {
	if x.funcs == nil {
		x.funcs = funcsByKey(x.program)
	}
	return x.funcs[key]
}

// instanceAt is like function, but prefers the instance that a site calls, which has the type arguments of that call.
// The site may be nil.
func (x *codeIndex) instanceAt(key string, s *link.Site) *link.Func {
	f := x.function(key)
	if s == nil || f == nil {
		return f
	}
	for _, target := range s.Targets {
		if target.Key == f.Key {
			return target.Func
		}
	}
	return f
}

func funcsByKey(p *link.Program) map[string]*link.Func {
	funcs := map[string]*link.Func{}
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		if f.Library {
			continue
		}
		funcs[f.Key] = f
		if isMethod(f) {
			funcs[f.Recv+"."+lastName(f.Name)] = f
		}
	}
	return funcs
}

// declaration returns the declared function around a closure, or else the function itself.
func (x *codeIndex) declaration(f *link.Func) *link.Func {
	outer := x.function(naming.Declaration(f.Key))
	if isClosure(f) && outer != nil {
		return outer
	}
	return f
}

// body returns the wiring of a function or closure, or nil.
func (x *codeIndex) body(f *link.Func) *wiring.Node {
	if body, decoded := x.bodies[f.Key]; decoded {
		return body
	}
	x.bodies[f.Key] = nil // a function without wiring is looked up only once, too

	// The tree of a declaration has a Literal for the function itself, and one for each of its closures.
	walk(wiring.Decode(x.declaration(f).Wiring), func(n *wiring.Node) {
		if n.Op == wiring.Literal {
			funcKey := n.Name
			x.bodies[funcKey] = n
		}
	})
	return x.bodies[f.Key]
}

// siteAt returns the site of the call at a position, or nil.
func (x *codeIndex) siteAt(f *link.Func, at evctl.Position) *link.Site {
	if x.sites[f] == nil {
		x.sites[f] = sitesByPosition(f)
	}
	return x.sites[f][at]
}

// sitesByPosition prefers, among the sites at one position, a site with effects or callees.
func sitesByPosition(f *link.Func) map[evctl.Position]*link.Site {
	sites := map[evctl.Position]*link.Site{}
	for _, s := range f.Sites {
		isResolved := len(s.Effects) > 0 || len(s.Targets) > 0
		namesCallee := s.Func != "" || isInterfaceCall(s)
		switch {
		case isResolved:
			sites[s.Pos] = s
		case namesCallee && sites[s.Pos] == nil:
			sites[s.Pos] = s
		}
	}
	return sites
}

// walk visits a node, which may be nil, and all nodes below it.
func walk(n *wiring.Node, visit func(*wiring.Node)) {
	if n == nil {
		return
	}
	visit(n)
	for i := range n.Kids {
		walk(&n.Kids[i], visit)
	}
}

func isClosure(f *link.Func) bool { return f.Outer != "" }

func isMethod(f *link.Func) bool { return f.Recv != "" && !isClosure(f) }

// lastName returns the part of a qualified name after the last dot.
func lastName(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }
