package cover

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// An index holds the decoded wiring and the call sites of a program. A run does not change the index.
type index struct {
	funcs        map[string]*link.Func           // by function key
	code         map[string]*wiring.Node         // by function key; only functions that deal with routing
	initializers map[string]*wiring.Node         // of package variables, by the key from wiring.Initial
	sites        map[evctl.Position][]*link.Site // the calls at each position
}

func newIndex(funcs []*link.Func) *index {
	x := &index{
		funcs:        map[string]*link.Func{},
		code:         map[string]*wiring.Node{},
		initializers: map[string]*wiring.Node{},
		sites:        map[evctl.Position][]*link.Site{},
	}
	for _, f := range funcs {
		x.funcs[f.Key] = f
		if f.Wiring != nil && naming.IsInitializer(f.Key) {
			x.initializers[f.Key] = wiring.Decode(f.Wiring)
		} else if dealsWithRouting := f.Routes; dealsWithRouting {
			x.code[f.Key] = wiring.Decode(f.Wiring)
		}
		for _, s := range f.Sites {
			if isCall(s) {
				x.sites[s.Pos] = append(x.sites[s.Pos], s)
			}
		}
	}
	return x
}

// isCall reports whether a site is a call expression, and not a callback or a channel operation.
func isCall(s *link.Site) bool {
	hasCallee := s.Func != "" || s.Iface != nil || callsValue(s)
	isCalledLater := s.How == effects.Later // the site only hands a function to other code
	return hasCallee && !isCalledLater
}

// callsValue reports whether the callee of a site is a function value.
func callsValue(s *link.Site) bool { return s.Called.Kind != effects.Unknown }

// siteAt returns the call site at a position, or an empty site. A call is direct if it names a function or a method.
// Several calls may share a position, so the site must agree with the argument direct.
func (x *index) siteAt(pos evctl.Position, direct bool) *link.Site {
	for _, s := range x.sites[pos] {
		if isDirect := !callsValue(s); isDirect == direct {
			return s
		}
	}
	return &link.Site{Site: &effects.Site{}}
}

// methodOf returns a method that is bound to a value. The result is nil if the value's
// type is unknown, or has no such method with wiring.
func (x *index) methodOf(v *value, name string, shape wiring.Shape) *value {
	if v == nil || v.typeName == "" {
		return nil
	}
	onPointer := "(*" + v.typeName + ")." + name
	onValue := "(" + v.typeName + ")." + name
	code := cmp.Or(x.code[onPointer], x.code[onValue])
	if code == nil {
		return nil
	}
	return &value{code: code, receiver: []*value{v}, shape: shape}
}

// serveMethodOf returns the ServeHTTP method of a value, or nil.
func (x *index) serveMethodOf(v *value) *value { return x.methodOf(v, "ServeHTTP", wiring.Handler) }

// entryPoints returns the code of the functions that have no caller, or a caller without wiring.
func (x *index) entryPoints(funcs []*link.Func) []*wiring.Node {
	referenced := map[string]bool{}
	for _, code := range x.code {
		collectReferences(code, referenced)
	}
	var entries []*wiring.Node
	for _, f := range funcs {
		code := x.code[f.Key]
		if code == nil {
			continue
		}
		isRoot := len(f.Callers) == 0 && !referenced[f.Key]
		if isRoot || slices.ContainsFunc(f.Callers, x.isInExternalCode) {
			entries = append(entries, code)
		}
	}
	return entries
}

// collectReferences adds the keys of the functions that a tree of nodes names.
func collectReferences(n *wiring.Node, keys map[string]bool) {
	if n.Op == wiring.Func {
		keys[n.Name] = true
	}
	for i := range n.Kids {
		collectReferences(&n.Kids[i], keys)
	}
}

// isInExternalCode reports whether a call site is in a declaration that the interpreter does not execute.
func (x *index) isInExternalCode(s *link.Site) bool {
	return x.code[naming.Declaration(s.In.Key)] == nil
}
