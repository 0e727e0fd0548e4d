package load

import (
	"go/types"
	"path/filepath"
	"slices"
)

// A unit is a package with the state of its type check. To visit a package is to pass it to the callback
// of [Load], which makes a summary of it. The store is the cache of types on the disk.
type unit struct {
	*listed
	order   int     // the index in checker.units
	imports []*unit // the direct imports, without an import that closes a cycle
	level   int     // the length of the longest chain of imports that starts here
	own     bool    // the package belongs to the repository
	reading Reading // for a dependency: whether its function bodies are analysed

	key      string            // hash of all inputs of the package's summary
	typesKey string            // hash of all inputs of the package's declarations
	sources  map[string][]byte // text of a visited package's files
	cached   bool              // the caller has the summary

	origin   origin
	storable bool   // the types are worth storing, because a visit in a later run may need them
	stored   []byte // export data from the store

	done  chan struct{}  // closed once types is set
	types *types.Package // nil if the package is missing or unused
}

// An origin says where the types of a package come from.
type origin int

const (
	unused        origin = iota // no package that needs a visit imports the package, directly or not
	fromImporters               // the package starts empty; the export data of its importers adds the declarations that they use
	fromStore                   // export data
	fromSource                  // a type check
)

// add appends a package. Its imports must have been added.
func (k *checker) add(p *listed) {
	u := &unit{listed: p, order: len(k.units), own: k.config.isOwn(p), done: make(chan struct{})}
	for _, path := range p.Imports {
		if i := k.byPath[u.resolve(path)]; i != nil {
			u.imports = append(u.imports, i)
			u.level = max(u.level, i.level+1)
		}
	}
	k.units = append(k.units, u)
	k.byPath[p.ImportPath] = u
}

// resolve returns the listed path for the path in an import declaration.
func (u *unit) resolve(path string) string {
	if mapped, ok := u.ImportMap[path]; ok {
		return mapped
	}
	return path
}

// files returns the absolute names of the package's files.
func (u *unit) files() []string {
	var out []string
	for _, name := range slices.Concat(u.GoFiles, u.CgoFiles) {
		if !filepath.IsAbs(name) {
			name = filepath.Join(u.Dir, name)
		}
		out = append(out, name)
	}
	return out
}

// needsVisit reports whether the package goes to the visitor in this run:
// it gets a summary, and the caller does not have that summary.
func (u *unit) needsVisit() bool { return u.getsSummary() && !u.cached }

// findCached marks the packages whose summaries the caller has, and records their faults.
func (k *checker) findCached() {
	for _, u := range k.units {
		if u.getsSummary() && k.config.Cached != nil {
			u.cached = k.config.Cached(u.ImportPath, u.key)
		}
		if u.cached && k.config.Faults != nil {
			k.record(u, k.config.Faults(u.key))
		}
	}
}

// plan chooses the origin of each package's types. A package needs all its declarations if the visitor may
// search it, or if an importer is type-checked from source. They then come from the store if possible.
// Any other imported package needs only the declarations that its importers' export data mentions.
func (k *checker) plan() {
	imported := map[*unit]bool{}                 // a package that needs a visit imports these, directly or not
	importedBySource := map[*unit]bool{}         // a package that is type-checked from source imports these directly
	for _, u := range slices.Backward(k.units) { // importers come first
		if !imported[u] && !u.needsVisit() {
			continue // the origin stays unused
		}
		isSearched := k.isSearched(u)
		u.origin = fromImporters
		if needsAllDeclarations := importedBySource[u] || isSearched; needsAllDeclarations {
			u.origin = k.findStored(u)
		}
		u.storable = u.storable || isSearched
		for _, i := range u.imports {
			imported[i] = true
			if u.origin == fromSource {
				importedBySource[i] = true
			}
			if u.getsSummary() { // after an edit of u, its type check needs all declarations of i
				i.storable = true
			}
		}
	}
}

// isSearched reports whether the visitor may look up names in a package without importing it directly.
func (k *checker) isSearched(u *unit) bool {
	isNamed := k.config.Searched != nil && k.config.Searched(u.ImportPath)
	return u.getsSummary() || isNamed
}
