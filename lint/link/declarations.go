package link

import (
	"cmp"
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// declarations indexes the functions, types and value flows of all summaries.
type declarations struct {
	funcs      map[string]*effects.Func // by key
	types      map[string]*effects.Type
	interfaces map[string]*effects.Interface
	flowsInto  map[string][]effects.Flow // by destination: an interface or a slot
	skipped    []string                  // the keys of the functions that were too large to summarise

	typesByMethod map[string][]*effects.Type // the types that have a method of each name
	ownInterfaces map[string]bool            // the interfaces that the repository declares
	outboxes      map[string]bool            // the tables that are outboxes, whatever their names
	publisherOf   map[string]string          // maps the key of a function to its package, if that package publishes
	decorators    map[methodID][]string      // the types that implement each method by delegation; see findDecorators

	implementerCache map[string][]implementer // by interface, with its type arguments
}

// A methodID identifies a method of an interface.
type methodID struct{ iface, method string }

// indexDeclarations indexes packages, and adds the outboxes that they declare to outboxes.
func indexDeclarations(packages []*effects.Package, outboxes map[string]bool) declarations {
	d := declarations{
		funcs:            map[string]*effects.Func{},
		types:            map[string]*effects.Type{},
		interfaces:       map[string]*effects.Interface{},
		flowsInto:        map[string][]effects.Flow{},
		typesByMethod:    map[string][]*effects.Type{},
		ownInterfaces:    map[string]bool{},
		outboxes:         outboxes,
		publisherOf:      map[string]string{},
		decorators:       map[methodID][]string{},
		implementerCache: map[string][]implementer{},
	}
	for _, pkg := range packages {
		d.add(pkg)
	}
	d.indexMethods()
	d.findDecorators()
	return d
}

func (d *declarations) add(pkg *effects.Package) {
	d.addFuncs(pkg)
	d.addInterfaces(pkg)
	for _, t := range pkg.Types {
		d.types[t.Name] = t
	}
	for _, flow := range pkg.Flows {
		d.flowsInto[flow.Into.Name] = append(d.flowsInto[flow.Into.Name], flow)
	}
	for _, table := range pkg.Outboxes {
		d.outboxes[table] = true
	}
	d.skipped = append(d.skipped, pkg.Skipped...)
}

// addFuncs indexes the functions of a package. A function with a body replaces the catalogue's stub.
func (d *declarations) addFuncs(pkg *effects.Package) {
	publishes := isPublisher(pkg)
	for _, f := range pkg.Funcs {
		if known := d.funcs[f.Key]; known == nil || known.Library {
			d.funcs[f.Key] = f
		}
		if publishes {
			d.publisherOf[f.Key] = pkg.Path
		}
	}
}

// addInterfaces indexes the interfaces that a package declares or calls.
// Only the declaring package has an interface's directives.
func (d *declarations) addInterfaces(pkg *effects.Package) {
	for _, iface := range pkg.Interfaces {
		declaredHere := qualifier(iface.Name) == pkg.Path
		if declaredHere && !pkg.Dependency {
			d.ownInterfaces[iface.Name] = true
		}
		if d.interfaces[iface.Name] == nil || len(iface.Directives) > 0 {
			d.interfaces[iface.Name] = iface
		}
	}
}

func (d *declarations) indexMethods() {
	for _, typeName := range sortedKeys(d.types) {
		t := d.types[typeName]
		for _, m := range t.Methods {
			name := methodName(m.Sig)
			d.typesByMethod[name] = append(d.typesByMethod[name], t)
		}
	}
}

// isDependency reports whether the function with the key was read from a dependency.
func (d *declarations) isDependency(key string) bool {
	f := d.funcs[key]
	return f != nil && f.Dependency
}

// isPublisher reports whether a package has a catalogued publish or, in a dependency,
// a call of a function that is named for publishing.
func isPublisher(pkg *effects.Package) bool {
	for _, f := range pkg.Funcs {
		for i := range f.Sites {
			s := &f.Sites[i]
			if s.Has(catalog.Publish) {
				return true
			}
			if pkg.Dependency && isPublishName(cmp.Or(methodName(s.Method), s.Func)) {
				return true
			}
		}
	}
	return false
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
