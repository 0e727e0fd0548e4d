package effects

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// libraries finds the catalogue's entries for the functions and types that one package uses.
type libraries struct {
	*source
	catalog          *catalog.Catalog
	imported         map[string]*types.Package  // the package and its transitive imports, by path
	drivers          map[string]bool            // the paths of the packages with an entry that passes usesDatabase
	interfaceMethods map[string][]catalog.Entry // the entries that also hold for implementations, by method name

	transactions   map[string]bool            // the cache of isTx, by type name
	missingMethods map[string][]catalog.Entry // the cache of methodsOfMissingModules
}

func newLibraries(src *source) *libraries {
	l := &libraries{
		source:           src,
		catalog:          src.config.Catalog,
		imported:         map[string]*types.Package{},
		drivers:          map[string]bool{},
		interfaceMethods: methodsByName(src.config.Catalog, func(e catalog.Entry) bool { return e.Interface }),
		transactions:     map[string]bool{},
	}
	l.addImports(src.pkg.Types)
	for entry := range l.catalog.Entries {
		if usesDatabase(entry) {
			l.drivers[entry.Package()] = true
		}
	}
	return l
}

func (l *libraries) addImports(p *types.Package) {
	if p == nil || l.imported[p.Path()] != nil {
		return
	}
	l.imported[p.Path()] = p
	for _, imported := range p.Imports() {
		l.addImports(imported)
	}
}

// usesDatabase reports whether a function of a database library runs a statement or begins a transaction. The
// functions of pavedroad, evctl's own library, also begin transactions, but pavedroad is no database library.
func usesDatabase(e catalog.Entry) bool {
	beginsTx := e.Has(catalog.Begin) && !isPavedEntry(e)
	return beginsTx || e.Has(catalog.Write) || e.Has(catalog.Query)
}

// methodsByName returns the catalogued methods that match a filter, by method name and sorted.
func methodsByName(c *catalog.Catalog, matches func(catalog.Entry) bool) map[string][]catalog.Entry {
	methods := map[string][]catalog.Entry{}
	for entry := range c.Entries {
		if _, name, isMethod := splitMethod(entry.Func); isMethod && matches(entry) {
			methods[name] = append(methods[name], entry)
		}
	}
	for _, entries := range methods {
		slices.SortFunc(entries, func(a, b catalog.Entry) int { return strings.Compare(a.Func, b.Func) })
	}
	return methods
}

// lookup returns the entry of a function, or of the catalogued interface method that it
// implements. For a method, recvType is the type that has the method; otherwise it is nil.
// A method of the repository never takes the entry of an interface, because its body is analysed.
func (l *libraries) lookup(f *types.Func, recvType types.Type) (catalog.Entry, bool) {
	if entry, ok := l.catalog.Lookup(f.FullName()); ok {
		return entry, true
	}
	if entry, ok := l.catalog.Operation(f); ok { // an SDK function that is known by the type of its last parameter
		return entry, true
	}
	if recvType == nil || l.inRepository(f) {
		return catalog.Entry{}, false
	}
	for _, entry := range l.interfaceMethods[f.Name()] {
		iface, _, _ := splitMethod(entry.Func) // interfaceMethods holds only methods
		if l.implements(recvType, iface) {
			return entry, true
		}
	}
	return catalog.Entry{}, false
}

// lookupField returns the entry of a field, which is named pkg.Type.Field.
func (l *libraries) lookupField(field string) (catalog.Entry, bool) {
	owner, name := splitQualified(field)
	if owner == "" {
		return catalog.Entry{}, false
	}
	return l.catalog.Field("(" + owner + ")." + name)
}

// entryOfCall returns the entry of a callee by its exact name, or a guess if its package is
// missing. The entry is empty if the catalogue has none.
func (l *libraries) entryOfCall(call *ast.CallExpr) catalog.Entry {
	var entry catalog.Entry
	if f, ok := l.callee(call).(*types.Func); ok {
		entry, _ = l.catalog.Lookup(f.Origin().FullName())
	} else if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		entry, _ = l.guessEntry(selector, len(call.Args))
	}
	return entry
}

// isInCataloguedModule reports whether the catalogue describes the module of a function.
func (l *libraries) isInCataloguedModule(f *types.Func) bool {
	_, ok := l.catalog.Module(pkgPath(f))
	return ok
}

// implements reports whether a type or its pointer implements an imported interface without type parameters.
func (l *libraries) implements(t types.Type, interfaceName string) bool {
	n := l.findType(interfaceName)
	if n == nil || n.TypeParams().Len() > 0 {
		return false
	}
	iface, ok := n.Underlying().(*types.Interface)
	return ok && (types.Implements(t, iface) || types.Implements(types.NewPointer(t), iface))
}

// findType returns the type with a qualified name, or nil if findObject finds none.
func (l *libraries) findType(name string) *types.Named {
	obj, ok := l.findObject(name).(*types.TypeName)
	if !ok {
		return nil
	}
	n, _ := obj.Type().(*types.Named)
	return n
}

// findObject returns the object with a qualified name in the package or its transitive imports, or nil.
func (l *libraries) findObject(name string) types.Object {
	path, local := splitQualified(name)
	p := l.imported[path]
	if p == nil {
		return nil
	}
	return p.Scope().Lookup(local)
}
