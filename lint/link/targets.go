package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
)

// This file resolves a call site to its targets.

// targets returns the callees of a site, and the callbacks that a catalogued callee runs.
// The callbacks of other callees are added later, when the effects of those callees are known.
func (g *callGraph) targets(s *Site) []Target {
	targets := g.calleesOf(s)
	// If the site reaches a library through an interface or a function value, the library's entry names the callback.
	described := s
	libraryIndex := slices.IndexFunc(targets, func(t Target) bool { return t.Library })
	if libraryIndex >= 0 && !s.isCatalogued() {
		described = s.asDirectCall(targets[libraryIndex])
	}
	cb, ok := described.cataloguedCallback()
	if !ok {
		return targets
	}
	for _, f := range g.funcsOf(cb.value, s.In) {
		if !hasTarget(targets, f) {
			targets = append(targets, cb.target(f))
		}
	}
	return targets
}

// calleesOf returns the functions that a site may call.
func (g *callGraph) calleesOf(s *Site) []Target {
	switch {
	case s.Iface != nil:
		callees := asCallees(g.methods(s.ifaceInstance(), s.methodInstance(), s.In))
		if onlyLibraryImplements := len(callees) == 1 && callees[0].Library; onlyLibraryImplements {
			callees[0].Concrete = true
		}
		return callees
	case s.Configured: // the configuration replaces the callee's body
		return nil
	case s.Func != "": // a static call
		if f := g.node(s.Func, s.calleeTypeArgs()); f != nil {
			return []Target{{Func: f, Concrete: true, Arg: noArg}}
		}
	case s.Called.Kind != effects.Unknown: // a call of a function value
		return asCallees(g.funcsOf(s.Called, s.In))
	}
	return nil
}

// asCallees returns one target for each distinct function.
func asCallees(funcs []*Func) []Target {
	var callees []Target
	for _, f := range funcs {
		if !hasTarget(callees, f) {
			callees = append(callees, Target{Func: f, Arg: noArg})
		}
	}
	return callees
}

// ifaceInstance returns the interface of a site, with the type arguments of the site's function filled in.
func (s *Site) ifaceInstance() effects.Ref {
	iface := *s.Iface
	iface.Name = substitute(iface.Name, s.In.Args)
	iface.Args = substituteAll(iface.Args, s.In.Args)
	return iface
}

// methodInstance returns the signature of a site's interface method, with the type arguments filled in.
func (s *Site) methodInstance() string { return substitute(s.Method, s.In.Args) }

// calleeTypeArgs returns the type arguments of a static callee. A closure has those of its enclosing function.
func (s *Site) calleeTypeArgs() []string {
	if len(s.TypeArgs) == 0 && inSameDeclaration(s.Func, s.In.Key) {
		return s.In.Args
	}
	return substituteAll(s.TypeArgs, s.In.Args)
}

// inSameDeclaration reports whether two keys name one declared function or its closures.
func inSameDeclaration(a, b string) bool { return naming.Declaration(a) == naming.Declaration(b) }

// asDirectCall restates a site as a direct call of a library's method, with the catalogue's effects and roles.
// The site itself reaches that method through an interface or a function value.
func (s *Site) asDirectCall(library Target) *Site {
	node := library.Func
	summary := node.Func
	stub := summary.Sites[0] // the summary of a library's function has only this site, whose roles name parameters
	direct := stub
	direct.Recv, direct.Args = s.Recv, s.Args
	direct.Roles = map[catalog.Role]effects.Value{}
	for role, formal := range stub.Roles {
		actual := formal
		if formal.Kind == effects.Recv {
			actual = s.Recv
		} else if formal.Index < len(s.Args) {
			actual = s.Args[formal.Index]
		}
		actual.Tx = actual.Tx || formal.Tx
		direct.Roles[role] = actual
	}
	return &Site{Site: &direct, In: s.In, Index: s.Index}
}

// An implementation is the function that a call of an interface method runs for one dynamic type.
type implementation struct {
	*Func
	dynamicType string
}

// methods returns the functions that a caller may reach through a method of an interface.
// If the caller is a decorator of the method, the result omits all such decorators, so that they form no cycle.
func (g *callGraph) methods(iface effects.Ref, signature string, caller *Func) []*Func {
	id := methodID{iface.String(), signature}
	implementations, ok := g.implementations[id]
	if !ok {
		implementations = g.findImplementations(iface, signature, map[string]bool{})
		g.implementations[id] = implementations
	}
	skipped := g.decls.skippedDecorators(iface.Name, signature, caller)
	var methods []*Func
	for _, impl := range implementations {
		if !slices.Contains(skipped, impl.dynamicType) && !slices.Contains(methods, impl.Func) {
			methods = append(methods, impl.Func)
		}
	}
	return methods
}

// findImplementations returns the implementations of an interface method. A type that gets
// the method from an embedded interface has the implementations of that interface.
func (g *callGraph) findImplementations(iface effects.Ref, signature string, visited map[string]bool) []implementation {
	if visited[iface.String()] {
		return nil
	}
	visited[iface.String()] = true
	signature = substitute(signature, iface.Args)
	var found []implementation
	for _, t := range g.decls.implementers(iface) {
		for _, m := range t.Methods {
			if !t.hasSignature(m, signature) {
				continue
			}
			if isPromoted := m.Iface != nil; isPromoted { // type logged struct{ Store }
				embedded := *m.Iface
				embedded.Args = substituteAll(embedded.Args, t.args)
				for _, inner := range g.findImplementations(embedded, substitute(m.Sig, t.args), visited) {
					found = append(found, implementation{inner.Func, t.Name})
				}
			} else if f := g.node(m.Func, t.args); f != nil {
				found = append(found, implementation{f, t.Name})
			}
		}
	}
	return found
}

// hasSignature reports whether a method of the type has a signature, given the type's arguments.
func (t implementer) hasSignature(m effects.Method, signature string) bool {
	if methodName(m.Sig) != methodName(signature) {
		return false
	}
	bound := make([]string, t.Generic) // one type for each type parameter; match fills in the unknown ones
	copy(bound, t.args)
	return match(signature, m.Sig, bound)
}
