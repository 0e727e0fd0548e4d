package load

// This file keeps the types of a package in the store, as export data.

import (
	"bytes"
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"path"
	"strings"

	"golang.org/x/tools/go/gcexportdata"

	"github.com/evctl/evctl/internal/files/diskcache"
)

// errStoredTypes says that an intact entry could not be decoded. The load then starts again without the store.
var errStoredTypes = errors.New("unreadable export data")

func (u *unit) storeKey() diskcache.Key { return diskcache.KeyOf([]byte("types"), []byte(u.typesKey)) }

// findStored reads a package's entry from the store. It returns fromStore if the entry can replace
// a type check, and otherwise fromSource.
func (k *checker) findStored(u *unit) origin {
	u.stored, _ = k.config.Store.Get(u.storeKey()) // nil if there is no entry
	if u.stored == nil || u.needsVisit() {
		return fromSource
	}
	return fromStore
}

// store writes the types of a checked package, if a later run may need them.
func (k *checker) store(u *unit) {
	if k.config.Store == nil || !u.storable || u.stored != nil {
		return
	}
	defer func() { _ = recover() }() // the exporter may panic on invalid code, which then is not stored
	var data bytes.Buffer
	if err := gcexportdata.Write(&data, nil, exportedCopies(u.types)); err == nil {
		k.config.Store.Put(u.storeKey(), data.Bytes())
	}
}

// emptyPackage returns a package with its imports, and without declarations.
func emptyPackage(u *unit) *types.Package {
	var imports []*types.Package
	for _, i := range u.imports {
		if i.types != nil {
			imports = append(imports, i.types)
		} else {
			imports = append(imports, types.NewPackage(i.ImportPath, path.Base(i.ImportPath))) // as go/types does
		}
	}
	p := types.NewPackage(u.ImportPath, u.Name)
	p.SetImports(imports)
	return p
}

// restore fills an empty package from its entry.
func (k *checker) restore(u *unit) error {
	k.scopes.Lock()
	defer k.scopes.Unlock()
	k.mu.Lock()
	defer k.mu.Unlock()
	copies, err := gcexportdata.Read(bytes.NewReader(u.stored), token.NewFileSet(), k.packages, copiesPath)
	delete(k.packages, copiesPath) // all entries use this path, and the next one needs an empty package
	if err != nil {
		return fmt.Errorf("%w of %s: %w", errStoredTypes, u.ImportPath, err)
	}
	restoreOriginals(copies, u.types)
	u.types.MarkComplete()
	return nil
}

// Export data omits unexported declarations, but compile errors and configured sinks can name them.
// So an entry is a synthetic package with an exported copy of every declaration: func send becomes X-send.
const (
	copiesPath = "<carrier>"
	copyPrefix = "X-" // no identifier has a hyphen, so the type parameters of a copy clash with no others
)

// exportedCopies returns the synthetic package with the copies of a package's declarations.
func exportedCopies(p *types.Package) *types.Package {
	copies := types.NewPackage(copiesPath, "carrier")
	for _, name := range p.Scope().Names() {
		copies.Scope().Insert(redeclare(p.Scope().Lookup(name), copies, copyPrefix+name))
	}
	return copies
}

// restoreOriginals declares the copies in the package p again, under their original names. For a type,
// Insert does nothing: reading the export data has already declared the type, because its copy refers to it.
func restoreOriginals(copies, p *types.Package) {
	for _, name := range copies.Scope().Names() {
		p.Scope().Insert(redeclare(copies.Scope().Lookup(name), p, strings.TrimPrefix(name, copyPrefix)))
	}
}

// redeclare returns a copy of an object for another package and name. The name of a type becomes a variable of that type.
func redeclare(obj types.Object, p *types.Package, name string) types.Object {
	switch obj := obj.(type) {
	case *types.Const:
		return types.NewConst(token.NoPos, p, name, obj.Type(), obj.Val())
	case *types.Func:
		return types.NewFunc(token.NoPos, p, name, obj.Signature())
	}
	return types.NewVar(token.NoPos, p, name, obj.Type())
}
