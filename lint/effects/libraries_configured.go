package effects

import (
	"go/types"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
)

// A Named is a function that the configuration names, and that the package declares or imports.
type Named struct {
	Func  string
	Fault string // why the configuration does not fit the function's signature; empty if it fits
}

// isConfigured reports whether an entry comes from the configuration.
func (l *libraries) isConfigured(entry catalog.Entry) bool {
	return slices.ContainsFunc(l.config.Sinks, func(e catalog.Entry) bool { return e.Func == entry.Func })
}

// configuredFuncs checks the functions of the configuration that the package declares or imports.
func (l *libraries) configuredFuncs() []Named {
	var found []Named
	for _, entry := range l.config.Sinks {
		f := l.findFunc(entry.Func)
		if f == nil {
			continue
		}
		n := Named{Func: entry.Func}
		if err := entry.Check(f); err != nil {
			n.Fault = err.Error()
		}
		found = append(found, n)
	}
	return found
}

// findFunc returns the function or method with a full name in the package or its transitive imports, or nil.
func (l *libraries) findFunc(fullName string) *types.Func {
	owner, method, isMethod := splitMethod(fullName)
	if !isMethod {
		f, _ := l.findObject(fullName).(*types.Func)
		return f
	}
	n := l.findType(owner)
	if n == nil {
		return nil
	}
	var recv types.Type = n
	if !types.IsInterface(n) {
		recv = types.NewPointer(n)
	}
	obj, _, _ := types.LookupFieldOrMethod(recv, true, n.Obj().Pkg(), method)
	f, _ := obj.(*types.Func)
	return f
}
