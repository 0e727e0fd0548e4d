package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// An implementer is a concrete type, with its type arguments, that an interface may hold.
type implementer struct {
	*effects.Type
	args []string
}

func compareImplementers(a, b implementer) int {
	return strings.Compare(a.Name+strings.Join(a.args, ","), b.Name+strings.Join(b.args, ","))
}

// implementers returns the types that an interface may hold: the types that the program
// converts to the interface or, if there are none, all types that have its methods.
func (d *declarations) implementers(iface effects.Ref) []implementer {
	id := iface.String()
	if found, ok := d.implementerCache[id]; ok {
		return found
	}
	if t := d.types[strings.TrimPrefix(iface.Name, "*")]; t != nil { // a type parameter, bound to a concrete type
		return []implementer{{t, iface.Args}}
	}
	found := d.convertedTo(iface, map[string]bool{})
	if len(found) == 0 {
		found = d.satisfying(iface)
	}
	slices.SortFunc(found, compareImplementers)
	d.implementerCache[id] = found
	return found
}

// maxTypeParams bounds the type parameters that one conversion binds.
const maxTypeParams = 16

// convertedTo returns the types that the program converts to an interface, directly or through other interfaces.
func (d *declarations) convertedTo(iface effects.Ref, visited map[string]bool) []implementer {
	if visited[iface.String()] {
		return nil
	}
	visited[iface.String()] = true
	var found []implementer
	for _, flow := range d.flowsInto[iface.Name] {
		source, ok := conversionSource(flow, iface)
		if !ok {
			continue
		}
		if fromInterface := d.interfaces[source.Name] != nil; fromInterface {
			lacksMethods := func(impl implementer) bool {
				_, ok := d.satisfies(impl.Type, iface)
				return !ok
			}
			found = append(found, slices.DeleteFunc(d.convertedTo(source, visited), lacksMethods)...)
		} else if t := d.types[source.Name]; t != nil && !d.isTestDouble(t) {
			found = append(found, d.instantiate(t, source.Args, iface))
		}
	}
	return found
}

// conversionSource returns the type that a flow converts to an instance of an interface.
// It reports false if the flow is no conversion, or converts to another instance.
func conversionSource(flow effects.Flow, iface effects.Ref) (effects.Ref, bool) {
	if flow.From == nil {
		return effects.Ref{}, false
	}
	bound := make([]string, maxTypeParams)
	if !matchAll(iface.Args, flow.Into.Args, bound) {
		return effects.Ref{}, false
	}
	return effects.Ref{Name: substitute(flow.From.Name, iface.Args), Args: substituteBound(flow.From.Args, bound)}, true
}

// instantiate returns a type with its arguments. If the arguments contain type parameters,
// the arguments are inferred from the methods of the interface.
func (d *declarations) instantiate(t *effects.Type, args []string, iface effects.Ref) implementer {
	if t.Generic > 0 && slices.ContainsFunc(args, hasTypeParam) {
		if inferred, ok := d.satisfies(t, iface); ok {
			args = inferred
		}
	}
	return implementer{t, args}
}

// satisfying returns the types that have all methods of an interface, without test doubles.
func (d *declarations) satisfying(iface effects.Ref) []implementer {
	declared := d.interfaces[iface.Name]
	if declared == nil || len(declared.Methods) == 0 {
		return nil
	}
	typesWith := func(signature string) []*effects.Type { return d.typesByMethod[methodName(signature)] }
	// An implementer has every method, so it suffices to test the types that have the rarest one.
	rarest := slices.MinFunc(declared.Methods, func(a, b string) int { return len(typesWith(a)) - len(typesWith(b)) })
	var found []implementer
	for _, t := range typesWith(rarest) {
		if d.isTestDouble(t) {
			continue
		}
		if args, ok := d.satisfies(t, iface); ok {
			found = append(found, implementer{t, args})
		}
	}
	return found
}

// satisfies reports whether a type has all methods of an interface, and with which type arguments.
func (d *declarations) satisfies(t *effects.Type, iface effects.Ref) (args []string, ok bool) {
	declared := d.interfaces[iface.Name]
	if declared == nil {
		return nil, false
	}
	args = make([]string, t.Generic) // one type for each type parameter; match fills them in
	for _, signature := range declared.Methods {
		wanted := substitute(signature, iface.Args)
		if !slices.ContainsFunc(t.Methods, func(m effects.Method) bool { return match(wanted, m.Sig, args) }) {
			return nil, false
		}
	}
	return args, true
}

// isTestDouble reports whether a type is named like a mock, a fake or a stub, and neither publishes nor writes.
func (d *declarations) isTestDouble(t *effects.Type) bool {
	if namedLikeDouble := t.Double; !namedLikeDouble {
		return false
	}
	visited := map[string]bool{}
	return !slices.ContainsFunc(t.Methods, func(m effects.Method) bool { return d.reachesSink(m.Func, visited) })
}

// reachesSink reports whether static calls lead from a function to a publish, a write or a query.
func (d *declarations) reachesSink(key string, visited map[string]bool) bool {
	f := d.funcs[key]
	if f == nil || visited[key] {
		return false
	}
	visited[key] = true
	return slices.ContainsFunc(f.Sites, func(s effects.Site) bool {
		isSink := s.Has(catalog.Publish) || s.Has(catalog.Write) || s.Has(catalog.Query)
		return isSink || d.reachesSink(s.Func, visited)
	})
}
