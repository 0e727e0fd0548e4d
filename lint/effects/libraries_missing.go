package effects

import (
	"go/ast"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
)

// This file guesses the effects of calls into packages that could not be loaded.

// unknownTypePrefix begins the name of an interface that stands for a type which could not be loaded.
const unknownTypePrefix = "?."

// untypedSite returns the site of a call x.M(…) that has no type information. If the catalogue suggests an
// entry, the site gets the effects of that entry. Otherwise a method call becomes an interface call that
// cannot be resolved, so that reports can count the call. For any other call, untypedSite returns false.
func (l *libraries) untypedSite(call *ast.CallExpr, recv Value, args []Value) (Site, bool) {
	selector, ok := uninstantiated(call.Fun).(*ast.SelectorExpr)
	if !ok {
		return Site{}, false
	}
	hasTypeInfo := l.info().Uses[selector.Sel] != nil || l.info().Selections[selector] != nil
	if hasTypeInfo {
		return Site{}, false
	}
	pos := l.position(selector.Sel.Pos())
	if entry, ok := l.guessEntry(selector, len(args)); ok {
		site := siteOfEntry(entry, recv, args)
		site.Pos = pos
		site.Shape = true // the effects are only a guess
		return site, true
	}
	if l.packageOf(selector.X) != nil { // pkg.F(…) is no method call
		return Site{}, false
	}
	iface := &Ref{Name: unknownTypePrefix + lineage.LastName(selector.X)}
	return Site{Pos: pos, Iface: iface, Method: selector.Sel.Name + "()", Args: args}, true
}

// guessEntry returns the entry of pkg.F, or of x.M by the method's name alone. A method gets
// an entry only if all candidates in the missing modules have the same effects.
func (l *libraries) guessEntry(selector *ast.SelectorExpr, argCount int) (catalog.Entry, bool) {
	if p := l.packageOf(selector.X); p != nil {
		return l.catalog.Lookup(p.Path() + "." + selector.Sel.Name)
	}
	var candidates []catalog.Entry
	for _, entry := range l.methodsOfMissingModules()[selector.Sel.Name] {
		if fitsArguments(entry, argCount) {
			candidates = append(candidates, entry)
		}
	}
	if len(candidates) == 0 {
		return catalog.Entry{}, false
	}
	guess := candidates[0]
	differs := func(e catalog.Entry) bool { return !slices.Equal(e.Effects, guess.Effects) }
	if isAmbiguous := slices.ContainsFunc(candidates, differs); isAmbiguous {
		return catalog.Entry{}, false
	}
	return guess, true
}

// fitsArguments reports whether a call has all the arguments to which an entry gives a role.
func fitsArguments(entry catalog.Entry, argCount int) bool {
	for _, i := range entry.Args {
		if i >= argCount {
			return false
		}
	}
	return true
}

// methodsOfMissingModules returns the catalogued methods, by name, of the imported modules that could not be loaded.
func (l *libraries) methodsOfMissingModules() map[string][]catalog.Entry {
	if l.missingMethods != nil {
		return l.missingMethods
	}
	missing := map[string]bool{}
	for _, p := range l.pkg.Types.Imports() {
		isMissing := !p.Complete() && p.Scope().Len() == 0
		if module, ok := l.catalog.Module(p.Path()); ok && isMissing {
			missing[module] = true
		}
	}
	l.missingMethods = methodsByName(l.catalog, func(e catalog.Entry) bool {
		module, ok := l.catalog.Module(e.Package())
		return ok && missing[module]
	})
	return l.missingMethods
}
