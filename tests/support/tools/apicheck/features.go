package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/types"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// features is a set of facts that a client can depend on. Each is one line, in
// the style of the api directory of the Go distribution.
type features map[string]bool

const comparableSuffix = " is comparable"

// An api holds the importable packages and their features.
type api struct {
	features features
	packages map[string]*packages.Package // by the package's line in a list
}

// loadAPI returns the features of the importable packages of the modules. The
// paths of all modules must be at or below the path of the first.
func loadAPI(root string, modules []string) (*api, error) {
	var all []*packages.Package
	for _, dir := range modules {
		config := &packages.Config{Dir: filepath.Join(root, dir), Mode: packages.NeedName | packages.NeedFiles | packages.NeedTypes | packages.NeedModule}
		loaded, err := packages.Load(config, "./...")
		if err != nil {
			return nil, err
		}
		all = append(all, loaded...)
	}
	if len(all) == 0 {
		return nil, errors.New("no packages: name the directory of each module")
	}
	for _, p := range all {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("%s does not compile: %v", p.PkgPath, p.Errors[0])
		}
	}
	moved, err := readMoves(root)
	if err != nil {
		return nil, err
	}
	w := &walker{module: all[0].Module.Path, moved: moved, features: features{}, seen: map[*types.TypeName]bool{}}
	importable := map[string]*packages.Package{}
	for _, p := range all {
		if p.Name != "main" && !isInternal(p.PkgPath) {
			w.addPackage(p.Types)
			importable["pkg "+w.shortPath(p.Types)] = p
		}
	}
	return &api{w.features, importable}, nil
}

func isInternal(importPath string) bool {
	return slices.Contains(strings.Split(importPath, "/"), "internal")
}

// A walker collects features. It follows signatures into internal and unexported
// types, because a client can use their exported members without naming them.
type walker struct {
	module   string
	moved    map[string]string // the listed path of an internal package, by its present path
	features features
	seen     map[*types.TypeName]bool
}

func (w *walker) owns(pkg *types.Package) bool {
	return pkg != nil && strings.HasPrefix(pkg.Path()+"/", w.module+"/")
}

// shortPath returns the path by which the lists know a package. The module's path is
// shortened to its last element.
func (w *walker) shortPath(pkg *types.Package) string {
	if w.owns(pkg) {
		short := path.Base(w.module) + strings.TrimPrefix(pkg.Path(), w.module)
		return cmp.Or(w.moved[short], short)
	}
	return pkg.Path()
}

func (w *walker) addPackage(pkg *types.Package) {
	w.features["pkg "+w.shortPath(pkg)] = true
	s := scope{w, pkg}
	s.add("package %s", pkg.Name())
	for _, name := range pkg.Scope().Names() {
		obj := pkg.Scope().Lookup(name)
		if !obj.Exported() {
			continue
		}
		switch obj := obj.(type) {
		case *types.Const:
			s.add("const %s %s = %s", name, s.typeString(obj.Type()), obj.Val().ExactString())
		case *types.Var:
			s.add("var %s %s", name, s.typeString(obj.Type()))
		case *types.Func:
			s.add("func %s%s", name, s.signature(obj.Signature()))
		case *types.TypeName:
			w.addType(obj)
		}
	}
}

func (w *walker) addType(obj *types.TypeName) {
	if w.seen[obj] || !w.owns(obj.Pkg()) {
		return
	}
	w.seen[obj] = true
	s := scope{w, obj.Pkg()}
	switch t := obj.Type().(type) {
	case *types.Alias:
		s.add("type %s%s = %s", obj.Name(), s.typeParams(t.TypeParams()), s.typeString(t))
	case *types.Named:
		s.addNamed(t)
	}
}

// A scope writes the features of one package, whose own names need no qualifier.
type scope struct {
	*walker
	pkg *types.Package
}

func (s scope) add(format string, args ...any) {
	s.features["pkg "+s.shortPath(s.pkg)+", "+fmt.Sprintf(format, args...)] = true
}

func (s scope) addNamed(t *types.Named) {
	name := t.Obj().Name()
	declaration := "type " + name + s.typeParams(t.TypeParams())
	if st, ok := t.Underlying().(*types.Struct); ok {
		s.add("%s struct", declaration)
		s.addFields(t, st, map[*types.Struct]bool{})
		if types.Comparable(t) {
			s.add("type %s%s", name, comparableSuffix)
		}
	} else {
		// An interface is one line, so an added method is an incompatible change.
		s.add("%s %s", declaration, s.typeString(t.Underlying()))
	}
	values := types.NewMethodSet(t)
	for method := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if f := method.Obj(); f.Exported() {
			receiver := name
			if values.Lookup(f.Pkg(), f.Name()) == nil {
				receiver = "*" + name
			}
			s.add("method (%s) %s%s", receiver, f.Name(), s.signature(f.Type().(*types.Signature)))
		}
	}
}

// addFields adds the exported fields of st that a selector on t reaches. A promoted
// field differs from a direct one: a composite literal cannot set it.
func (s scope) addFields(t *types.Named, st *types.Struct, visited map[*types.Struct]bool) {
	if visited[st] {
		return
	}
	visited[st] = true
	for field := range st.Fields() {
		if found, index, _ := types.LookupFieldOrMethod(t, true, nil, field.Name()); field.Exported() && found == field {
			kind := "field"
			if len(index) > 1 {
				kind = "promoted field"
			}
			s.add("%s %s.%s %s", kind, t.Obj().Name(), field.Name(), s.typeString(field.Type()))
		}
		embedded := field.Type().Underlying()
		if pointer, ok := embedded.(*types.Pointer); ok {
			embedded = pointer.Elem().Underlying()
		}
		if inner, ok := embedded.(*types.Struct); ok && field.Embedded() {
			s.addFields(t, inner, visited)
		}
	}
}
