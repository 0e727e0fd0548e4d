package load

import (
	"context"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/internal/note"
)

// Config says what to load.
type Config struct {
	Root       string            // the repository's absolute folder, out of which no symbolic link is followed; the default is Dir
	Dir        string            // a folder of the main module, absolute
	Patterns   []string          // as go list takes them
	Tags       []string          // build tags
	Tests      bool              // look at test files too
	Overlay    map[string][]byte // contents by absolute file name; nil for a file that is gone
	FirstParty []string          // import paths, with all below them, that count as the repository's own
	Network    bool              // modules may be downloaded
	Env        []string          // additional NAME=value settings for the go command

	// Acts reports whether a package has functions that write, publish or pay, as a Kafka client has.
	// Known reports whether the catalogue of libraries describes a package.
	// If both are set, Load also visits a dependency that is not Known and imports a package that Acts,
	// directly or not. An example is a company's wrapper around a Kafka client.
	Acts, Known func(path string) bool
	// Messaging reports whether a package is a broker's client. It may be nil.
	// Load does not call the function: setting it turns on [Package.Events].
	Messaging func(path string) bool

	// Cached reports whether the caller has kept its result of an earlier visit (the summary) under a key.
	// Load then does not visit the package. The key is a hash of Salt and of all inputs of the summary.
	// Moving Root does not change the key.
	Cached func(path, key string) bool
	// Salt stands for the inputs that only the caller knows, such as its own version. Every key includes it.
	Salt string
	// Faults returns [Package.Faults] of a package that is cached. It may be nil.
	Faults func(key string) Faults

	// Texts are files that the caller has read already, by absolute name. It may be nil.
	Texts map[string][]byte
	// Store keeps the answers of go list and the types of imports. It may be nil.
	Store *diskcache.Cache
	// Searched reports whether the visitor looks up names in a package, and so needs all its declarations.
	// Otherwise an indirect import that comes from the Store may be partial: it may hold only the
	// declarations that the direct imports refer to. Searched may be nil.
	Searched func(path string) bool
}

// A Package is one package of the repository or a dependency, type-checked as far as possible.
type Package struct {
	Path    string
	Dir     string
	Fset    *token.FileSet
	Files   []*ast.File
	Types   *types.Package
	Info    *types.Info
	Matched bool   // true if the package matches a pattern, false if it is only imported
	Key     string // see [Config.Cached]
	Clean   bool   // it type-checks
	// Events tells the visitor to record the types of event payloads. It is set if some package
	// of the build imports evctl's envelope, or if [Config.Messaging] is set.
	Events bool
	Faults Faults
	// Own reports whether an import path belongs to the repository.
	Own func(path string) bool
	// Reading says how a dependency is read. It may be nil.
	Reading func(path string) Reading
}

// A Result says what was loaded, and what was not.
type Result struct {
	Packages []string  // of the repository, sorted
	Broken   []Broken  // packages with errors, sorted; some were analysed in part
	Missing  []Missing // imports of own packages that could not be found, sorted
	// LibraryDir is the folder of package pavedroad, if the code imports it.
	LibraryDir string

	checker *checker
}

// Importers returns the folders of the repository's packages that are in one
// of the given folders, or that import such a package, directly or not.
func (r Result) Importers(folders map[string]bool) map[string]bool {
	reached, out := map[*unit]bool{}, map[string]bool{}
	isReached := func(u *unit) bool { return reached[u] }
	for _, u := range r.checker.units { // imports come first
		reaches := folders[u.Dir] || slices.ContainsFunc(u.imports, isReached)
		if u.own && reaches {
			reached[u], out[u.Dir] = true, true
		}
	}
	return out
}

// A Missing import could not be found.
type Missing struct {
	Path string
	At   token.Position // of the first import
}

// Load type-checks the packages that match and what they import, and calls
// visit once for each own package and each dependency that [Config.Acts] selects, unless the
// package is cached. Imports are visited first, and visits may run concurrently.
// The error is [ErrNoModule], [ErrNoGo], or what the go command says.
func Load(ctx context.Context, c Config, visit func(*Package)) (Result, error) {
	if len(c.Patterns) == 0 {
		c.Patterns = []string{"./..."}
	}
	listing, err := list(ctx, c)
	if err != nil {
		return Result{}, err
	}
	k := newChecker(c, listing, visit)
	err = k.run(ctx)
	if errors.Is(err, errStoredTypes) { // start again from the sources
		c.Store = nil
		k = newChecker(c, listing, visit)
		err = k.run(ctx)
	}
	if err != nil {
		return Result{}, err
	}
	r := k.result()
	for _, u := range k.units { // free the memory: the result needs only the import graph
		u.types, u.sources, u.stored = nil, nil, nil
	}
	k.packages, k.config.Texts = nil, nil
	if u := k.byPath[note.LibraryPackage]; u != nil {
		r.LibraryDir = u.Dir
	}
	return r, nil
}

// isOwn reports whether the package belongs to the repository: to the main
// module, to one of the workspace, to one that a folder replaces, or to one
// that the configuration names.
func (c Config) isOwn(p *listed) bool {
	if p.Standard {
		return false
	}
	if p.Module == nil { // go list names no module, so only the folder can show that the code is foreign
		return !strings.Contains(filepath.ToSlash(p.Dir), "/vendor/") || c.isFirstParty(p.ImportPath)
	}
	// The catalogue describes evctl's own library, so it stays a dependency even if a local folder replaces it.
	if p.Module.Path == note.LibraryModule {
		return p.Module.Main || c.isFirstParty(p.ImportPath)
	}
	isInFolder := p.Module.Replace != nil && p.Module.Replace.Version == ""
	isOwnFolder := isInFolder && !isStub(p)
	return p.Module.Main || isOwnFolder || c.isFirstParty(p.ImportPath)
}

// isStub reports whether the folder that replaces a package's module is in or below a folder
// named third_party, vendor or testdata. Such a folder holds a copy of foreign code.
func isStub(p *listed) bool {
	return slices.ContainsFunc(strings.Split(filepath.ToSlash(p.Module.Replace.Path), "/"), func(part string) bool {
		return part == "third_party" || part == "vendor" || part == "testdata"
	})
}

// isFirstParty reports whether FirstParty covers an import path.
func (c Config) isFirstParty(path string) bool {
	return slices.ContainsFunc(c.FirstParty, func(prefix string) bool {
		return path == prefix || strings.HasPrefix(path, strings.TrimSuffix(prefix, "/")+"/")
	})
}
