package catalog

import (
	"embed"
	"go/types"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

//go:embed data
var data embed.FS

// A Catalog maps the functions and fields of libraries to their effects.
type Catalog struct {
	functions  index
	fields     index
	shapes     map[string][]shape // by method name, * for any
	operations []operation
	modules    map[string]string // module path to the version that was read
}

// Default returns the libraries that evctl knows.
func Default() (*Catalog, error) {
	c := &Catalog{functions: index{}, fields: index{}, shapes: map[string][]shape{}, modules: map[string]string{}}
	files, err := fs.ReadDir(data, "data")
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		text, err := fs.ReadFile(data, path.Join("data", f.Name()))
		if err != nil {
			return nil, err
		}
		if err := c.parse(f.Name(), string(text)); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// With returns a copy of the catalogue in which the given entries take precedence.
func (c *Catalog) With(entries ...Entry) *Catalog {
	out := *c
	out.functions = maps.Clone(c.functions)
	for _, e := range entries {
		out.functions.add(e)
	}
	return &out
}

// Lookup returns the entry of a function. The name is that of (*types.Func).FullName, with or without
// type parameters. A major version that the catalogue does not list counts as the nearest listed version.
func (c *Catalog) Lookup(function string) (Entry, bool) { return c.functions.find(function) }

// Field returns the entry for an assignment to a struct's field. The name has the form
// of a method's name: (github.com/stripe/stripe-go/v82.Params).IdempotencyKey.
func (c *Catalog) Field(name string) (Entry, bool) { return c.fields.find(name) }

// Shape returns the entry of an unlisted method that is recognised by its name and signature, such as
// ExecContext of the user's own interface, or Save of a generated builder.
// An analysis of the method's body takes precedence over this entry.
func (c *Catalog) Shape(f *types.Func) (Entry, bool) {
	for _, name := range [...]string{f.Name(), "*"} {
		for _, s := range c.shapes[name] {
			if s.fits(f) {
				e := s.entry
				e.Func = f.Origin().FullName()
				return e, true
			}
		}
	}
	return Entry{}, false
}

// Entries calls visit with each function's entry, in no order, until it
// returns false.
func (c *Catalog) Entries(visit func(Entry) bool) { c.functions.each(visit) }

// Fields calls visit with each field's entry, in no order, until it returns
// false.
func (c *Catalog) Fields(visit func(Entry) bool) { c.fields.each(visit) }

// Modules maps the path of each listed module to the version against which its entries were checked.
// The standard library is "std". The version is "unchecked" for a module that was not available.
func (c *Catalog) Modules() map[string]string { return maps.Clone(c.modules) }

// Acting returns the modules, as [Catalog.Module] names them, with functions that write, publish or consume.
// Unlike [Catalog.Changing], it describes whole modules, and also counts receiving a message.
func (c *Catalog) Acting() map[string]bool {
	out := map[string]bool{}
	c.Entries(func(e Entry) bool {
		if slices.ContainsFunc(e.Effects, Effect.acts) {
			if module, ok := c.Module(e.Package()); ok {
				out[module] = true
			}
		}
		return true
	})
	return out
}

// Changing returns a test for the packages, in any major version, with functions
// that write, publish or pay. The loader uses the test to choose the dependencies whose bodies are analysed.
func (c *Catalog) Changing() func(path string) bool {
	return c.declaring(func(e Entry) bool {
		return e.Notes["payment"] != "" || slices.ContainsFunc([]Effect{Write, Query, Begin, RunTx, Publish, Outbox}, e.Has)
	})
}

// Messaging returns a test for the packages, in any major version, with functions
// that publish or receive messages. Unlike [Catalog.Changing], it leaves out databases and payments.
func (c *Catalog) Messaging() func(path string) bool {
	return c.declaring(func(e Entry) bool { return slices.ContainsFunc([]Effect{Publish, Fetch, Consume}, e.Has) })
}

// declaring returns a test for the packages, in any major version, that declare a wanted entry.
// An entry of an internal package counts for the package above the folder internal.
func (c *Catalog) declaring(wanted func(Entry) bool) func(path string) bool {
	packages := map[family]bool{}
	c.Entries(func(e Entry) bool {
		if wanted(e) {
			public, _, _ := strings.Cut(e.Package(), "/internal/")
			packages[familyOfPath(public)] = true
		}
		return true
	})
	return func(path string) bool { return packages[familyOfPath(path)] }
}

// familyOfPath returns an import path without its major version, and with a final slash: a/b/v2 gives a/b/.
// The slash lets cutMajor find a version at the end, and lets a prefix match only whole elements of a path.
func familyOfPath(path string) family {
	f, _ := cutMajor(path + "/")
	return f
}

// acts reports whether the effect involves a store, a broker or another system in a way that the rules track.
func (f Effect) acts() bool {
	switch f {
	case Write, Query, Begin, Commit, RunTx, Publish, Outbox, OutboxPublisher, Fetch, Ack, Consume, Mutate, CacheGuard:
		return true
	}
	return false
}

// Module returns the catalogued module that holds a package; ok is false if there is none. Major versions are
// ignored, and the result ends in a slash: github.com/jackc/pgx/v5/pgxpool gives "github.com/jackc/pgx/".
func (c *Catalog) Module(path string) (module string, ok bool) {
	pkg := string(familyOfPath(path))
	for m := range c.modules {
		root := string(familyOfPath(m))
		holdsPackage := strings.HasPrefix(pkg, root)
		if holdsPackage && len(root) > len(module) { // the innermost of nested modules counts
			module = root
		}
	}
	return module, module != ""
}

// Packages returns the import path of each package that holds a function or a
// field of the catalogue.
func (c *Catalog) Packages() map[string]bool {
	paths := map[string]bool{}
	add := func(e Entry) bool { paths[e.Package()] = true; return true }
	c.Entries(add)
	c.Fields(add)
	return paths
}
