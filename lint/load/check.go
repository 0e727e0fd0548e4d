package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/token"
	"go/types"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/lint/internal/defect"
)

// A checker provides the types of packages, each after its imports, and calls the visitor.
type checker struct {
	events bool // see [Package.Events]
	config Config
	units  []*unit // one for each listed package; a package comes after its imports
	byPath map[string]*unit
	visit  func(*Package)

	// scopes is held for reading by a type check and its visit. Restoring a package holds it
	// for writing, because that adds declarations to the packages that it imports.
	scopes sync.RWMutex

	mu       sync.Mutex                // guards the fields below
	packages map[string]*types.Package // of the units that are done, by import path
	missing  map[string]token.Position // where an own package first imports a missing one
	broken   []Broken
}

func newChecker(c Config, l listing, visit func(*Package)) *checker {
	k := &checker{config: c, byPath: map[string]*unit{}, visit: visit, packages: map[string]*types.Package{}, missing: map[string]token.Position{}}
	for _, p := range l.packages {
		k.add(p)
	}
	k.findDependencies()
	k.addKeys(l.goVersion)
	k.findCached()
	k.plan()
	return k
}

// run provides the types of all packages. Imports come first, so a worker
// never waits for a package that no worker has begun.
func (k *checker) run(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for _, u := range k.units {
		if u.origin == unused {
			continue
		}
		workers.Go(func() error {
			defer close(u.done)
			if err := k.provide(ctx, u); err != nil {
				cancel(err) // this precedes close(u.done), so that the importers see the error
			}
			return nil
		})
	}
	_ = workers.Wait() // errors are in the context
	return context.Cause(ctx)
}

// provide waits for a package's imports, and then sets its types: from source, from the store, or as an empty package.
func (k *checker) provide(ctx context.Context, u *unit) error {
	var source syntax
	if u.origin == fromSource && ctx.Err() == nil { // parsing needs no imports, so it precedes the wait
		source = k.parse(u)
	}
	for _, i := range u.imports {
		<-i.done
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	switch {
	case u.ImportPath == "unsafe":
		u.types = types.Unsafe
	case u.origin == fromSource:
		if err := defect.Catch(func() { k.check(u, source) }); err != nil {
			k.noteUnread(u, []error{err})
		}
	case len(u.files()) > 0: // restore fills the package later, from its own entry or from those of its importers
		u.types = emptyPackage(u)
	}
	if u.types == nil { // the package is missing or unreadable; its importers get a type error
		return nil
	}
	k.mu.Lock()
	k.packages[u.ImportPath] = u.types
	k.mu.Unlock()
	if u.origin == fromStore {
		return k.restore(u)
	}
	return nil
}

// check type-checks a package, stores its types, and passes it to the visitor if a summary is needed.
func (k *checker) check(u *unit, source syntax) {
	if len(source.files) == 0 {
		k.noteUnread(u, source.errs)
		return
	}
	k.scopes.RLock()
	defer k.scopes.RUnlock()
	errs := source.errs
	conf := types.Config{
		Importer:         importer{k, u},
		FakeImportC:      true,
		IgnoreFuncBodies: !u.needsVisit(),
		Sizes:            types.SizesFor("gc", build.Default.GOARCH),
		Error: func(err error) {
			if !isUnusedImport(err) {
				errs = append(errs, err)
			}
		},
	}
	var info *types.Info
	if u.needsVisit() {
		info = newInfo()
	}
	u.types, _ = conf.Check(u.ImportPath, source.fset, source.files, info) // errors are in errs
	k.store(u)
	if !u.needsVisit() {
		return
	}
	faults := k.faults(u, source.fset, source.files, errs)
	k.record(u, faults)
	k.visit(&Package{
		Path: u.ImportPath, Dir: u.Dir, Fset: source.fset, Files: source.files, Types: u.types, Info: info, Matched: !u.DepOnly,
		Own: k.isOwn, Reading: k.reading, Key: u.key, Events: k.events, Clean: len(errs) == 0, Faults: faults,
	})
}

func (k *checker) isOwn(path string) bool {
	u := k.byPath[path]
	return u != nil && u.own
}

func newInfo() *types.Info {
	return &types.Info{
		Types:      map[ast.Expr]types.TypeAndValue{},
		Defs:       map[*ast.Ident]types.Object{},
		Uses:       map[*ast.Ident]types.Object{},
		Implicits:  map[ast.Node]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{},
		Instances:  map[*ast.Ident]types.Instance{},
	}
}

// isUnusedImport reports whether an error is about an unused import. Such an error is harmless,
// and may be false, because the use can be in a function body that was not parsed.
func isUnusedImport(err error) bool {
	var e types.Error
	return errors.As(err, &e) && strings.Contains(e.Msg, " imported ") && strings.HasSuffix(e.Msg, "and not used")
}

// isFollowUp reports whether an error only follows from another cause: an operand
// has no type because its package is missing, or because it is a constant of C.
func isFollowUp(err error) bool {
	var e types.Error
	return errors.As(err, &e) && strings.Contains(e.Msg, "invalid type)")
}

// noteUnread records an own package that could not be parsed or checked at all. A missing
// import and a folder with only test files are not broken.
func (k *checker) noteUnread(u *unit, errs []error) {
	failsToList := u.Error != nil && !u.DepOnly // go list reports an error for a package that matches a pattern
	if failsToList && len(u.files()) == 0 {
		errs = []error{errors.New(u.Error.Err)}
	}
	if len(errs) == 0 || !u.own {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.broken = append(k.broken, Broken{Path: u.ImportPath, Dir: u.Dir, First: errs[0], More: len(errs) - 1, Whole: true})
}

func (k *checker) result() Result {
	r := Result{checker: k}
	for _, u := range k.units {
		isAnalysed := u.cached || u.types != nil
		if u.own && isAnalysed {
			r.Packages = append(r.Packages, u.ImportPath)
		}
	}
	for path, at := range k.missing {
		r.Missing = append(r.Missing, Missing{path, at})
	}
	slices.Sort(r.Packages)
	slices.SortFunc(r.Missing, func(a, b Missing) int { return cmp.Compare(a.Path, b.Path) })
	r.Broken = k.broken
	slices.SortFunc(r.Broken, func(a, b Broken) int { return cmp.Compare(a.Path, b.Path) })
	return r
}

// An importer finds the packages that one package imports.
type importer struct {
	*checker
	unit *unit
}

func (i importer) Import(path string) (*types.Package, error) {
	path = i.unit.resolve(path)
	u := i.byPath[path]
	switch {
	case u == nil:
		return nil, fmt.Errorf("package %s was not listed", path)
	case u.order >= i.unit.order: // an import is listed before its importer, except in a cycle
		return nil, fmt.Errorf("import cycle through %s", path)
	case !slices.Contains(i.unit.imports, u):
		return nil, fmt.Errorf("package %s was not listed as an import", path)
	case u.types == nil:
		return nil, fmt.Errorf("package %s could not be found", path)
	}
	return u.types, nil
}
