package effects

import (
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// This file adds the types that a package declares to its summary. Package link needs them to resolve calls of
// interfaces. A stub is the summary of a library's function, which holds only the facts of the catalogue.

// addDeclaredTypes adds the named types and interfaces that the package declares, also within functions.
func (t *typeTable) addDeclaredTypes() {
	directives := interfaceDirectives(t.pkg.Files)
	for _, name := range t.declaredTypeNames() {
		n, ok := name.Type().(*types.Named)
		if !ok {
			continue
		}
		if types.IsInterface(n) {
			iface := namedInterface(n)
			iface.Directives = directives[name.Name()]
			t.out.Interfaces = append(t.out.Interfaces, iface)
			continue
		}
		summary := t.concreteType(n)
		hasKeyField := summary.Key // a field is named for an idempotency key
		if len(summary.Methods) > 0 || hasKeyField {
			t.out.Types = append(t.out.Types, summary)
		}
	}
}

// declaredTypeNames returns the defined types of the package in a stable order.
func (t *typeTable) declaredTypeNames() []*types.TypeName {
	var names []*types.TypeName
	for _, obj := range t.info().Defs {
		if name, ok := obj.(*types.TypeName); ok && !name.IsAlias() {
			names = append(names, name)
		}
	}
	sortKey := func(name *types.TypeName) string { return qualified(name) + t.pkg.Fset.Position(name.Pos()).String() }
	slices.SortFunc(names, func(a, b *types.TypeName) int { return strings.Compare(sortKey(a), sortKey(b)) })
	return names
}

func (t *typeTable) concreteType(n *types.Named) *Type {
	summary := &Type{Name: qualified(n.Obj()), Generic: n.TypeParams().Len(), Double: t.isTestDouble(n.Obj())}
	for sel := range pointerMethods(n).Methods() {
		summary.Methods = append(summary.Methods, t.method(sel))
	}
	fields, ok := n.Underlying().(*types.Struct)
	if !ok {
		return summary
	}
	for i := range fields.NumFields() {
		field := fields.Field(i)
		if isInterface(field.Type()) {
			summary.Fields = append(summary.Fields, ref(field.Type()).Name)
		}
		if catalog.IsKeyName(field.Name()) || catalog.IsKeyName(jsonName(fields.Tag(i))) {
			summary.Key = true
		}
	}
	return summary
}

// method summarizes a declared or promoted method. A method that is promoted from a library gets a stub.
func (t *typeTable) method(sel *types.Selection) Method {
	f := sel.Obj().(*types.Func)
	recvType := selectedType(sel)
	if isInterface(recvType) { // the method is promoted from an embedded interface, as in struct{ Bus }
		iface := t.interfaceRef(recvType)
		return Method{Sig: signature(f), Iface: &iface}
	}
	if !t.isOwn(f) {
		if entry, ok := t.libs.lookup(f.Origin(), recvType); ok {
			t.addLibraryFunc(f, entry)
		}
	}
	return Method{Sig: signature(f), Func: f.Origin().FullName()}
}

// isTestDouble reports whether a type is a mock, a fake or a stub, by the name of the type,
// its package or its file.
func (t *typeTable) isTestDouble(obj *types.TypeName) bool {
	name := strings.ToLower(obj.Name())
	words := []string{"mock", "fake", "stub", "spy", "dummy"}
	if hasAnyPrefix(name, words...) || hasAnySuffix(name, words...) {
		return true
	}
	folders := strings.Split(strings.ToLower(pkgPath(obj)), "/")
	if slices.ContainsFunc(folders, isTestSupportFolder) {
		return true
	}
	file := strings.ToLower(filepath.Base(t.pkg.Fset.PositionFor(obj.Pos(), false).Filename))
	return strings.Contains(file, "mock") || strings.HasSuffix(file, "_test.go")
}

// isTestSupportFolder reports whether a folder is named like mocks or storetest. A folder named test is not.
func isTestSupportFolder(name string) bool {
	if name == "test" {
		return false
	}
	return hasAnyPrefix(name, "mock", "fake", "testutil") ||
		hasAnySuffix(name, "mocks", "_mock", "test", "testing") ||
		isOneOf(name, "testdata", "stubs")
}
