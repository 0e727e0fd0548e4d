package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
)

// findDecorators indexes the decorators. A decorator implements a method of an interface
// by calling the same method on another value of the interface:
//
//	func (l logged) Save(o Order) error { return l.next.Save(o) }
func (d *declarations) findDecorators() {
	for _, key := range sortedKeys(d.funcs) {
		f := d.funcs[key]
		for i := range f.Sites {
			s := &f.Sites[i]
			if !d.delegates(f, s) {
				continue
			}
			id := methodID{s.Iface.Name, methodName(s.Method)}
			if !slices.Contains(d.decorators[id], f.Recv) {
				d.decorators[id] = append(d.decorators[id], f.Recv)
			}
		}
	}
}

// delegates reports whether a site calls the interface method that its function f implements.
func (d *declarations) delegates(f *effects.Func, s *effects.Site) bool {
	callsInterface, isMethod := s.Iface != nil, f.Recv != ""
	if !callsInterface || !isMethod || !isMethodNamed(f, methodName(s.Method)) {
		return false
	}
	receiver := d.types[f.Recv]
	if receiver == nil {
		return false
	}
	_, ok := d.satisfies(receiver, *s.Iface)
	return ok
}

// skippedDecorators returns the types that a call of an interface method does not reach from a caller.
// The call in a decorator skips all decorators of the method, so that they form no cycle.
func (d *declarations) skippedDecorators(iface, signature string, caller *Func) []string {
	name := methodName(signature)
	decorators := d.decorators[methodID{iface, name}]
	if slices.Contains(decorators, caller.Recv) && isMethodNamed(caller.Func, name) {
		return decorators
	}
	return nil
}

func isMethodNamed(f *effects.Func, name string) bool { return strings.HasSuffix(f.Name, "."+name) }
