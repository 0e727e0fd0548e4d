package effects

import (
	"go/types"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
)

// A typeTable adds types, interfaces and stubs of library functions to the summary of a
// package, each once. The linker needs them to resolve dynamic calls. A stub is a summary that is
// made from a function's catalogue entry instead of its body.
type typeTable struct {
	*source
	libs *libraries
	out  *Package

	// The names that the summary already has.
	interfaces   map[string]bool
	libraryTypes map[string]bool
	libraryFuncs map[string]bool
}

func newTypeTable(src *source, libs *libraries, out *Package) *typeTable {
	return &typeTable{
		source:       src,
		libs:         libs,
		out:          out,
		interfaces:   map[string]bool{},
		libraryTypes: map[string]bool{},
		libraryFuncs: map[string]bool{},
	}
}

// interfaceRef returns the name of an interface or a type parameter. It also adds an imported or unnamed
// interface to the summary. The package's own interfaces are left to addDeclaredTypes.
func (t *typeTable) interfaceRef(typ types.Type) Ref {
	if isTypeParam(typ) {
		return Ref{Name: typeText(typ)}
	}
	r := ref(typ)
	n := named(typ)
	isDeclaredHere := n != nil && n.Obj().Pkg() == t.pkg.Types
	if isDeclaredHere || t.interfaces[r.Name] {
		return r
	}
	t.interfaces[r.Name] = true
	if n != nil {
		t.out.Interfaces = append(t.out.Interfaces, namedInterface(n.Origin()))
	} else if iface, ok := typ.Underlying().(*types.Interface); ok {
		t.out.Interfaces = append(t.out.Interfaces, &Interface{Name: r.Name, Methods: methodSignatures(iface)})
	}
	return r
}

func namedInterface(n *types.Named) *Interface {
	summary := &Interface{Name: qualified(n.Obj()), Generic: n.TypeParams().Len()}
	if iface, ok := n.Underlying().(*types.Interface); ok {
		summary.Methods = methodSignatures(iface)
	}
	return summary
}

func methodSignatures(iface *types.Interface) []string {
	var signatures []string
	for method := range iface.Methods() {
		signatures = append(signatures, signature(method))
	}
	slices.Sort(signatures)
	return signatures
}

// addLibraryType adds a type of a library, if the catalogue knows any of its methods.
func (t *typeTable) addLibraryType(n *types.Named) {
	n = n.Origin()
	name := qualified(n.Obj())
	if t.libraryTypes[name] {
		return
	}
	summary := &Type{Name: name, Generic: n.TypeParams().Len()}
	for sel := range pointerMethods(n).Methods() {
		f := sel.Obj().(*types.Func)
		method := Method{Sig: signature(f)}
		if entry, ok := t.libs.lookup(f.Origin(), selectedType(sel)); ok {
			method.Func = t.addLibraryFunc(f, entry)
		}
		summary.Methods = append(summary.Methods, method)
	}
	hasStub := func(m Method) bool { return m.Func != "" }
	if slices.ContainsFunc(summary.Methods, hasStub) {
		t.libraryTypes[name] = true
		t.out.Types = append(t.out.Types, summary)
	}
}

// addLibraryFunc adds the stub of a library function, and returns its key. The stub's only
// site has the effects of the entry, with the stub's parameters as arguments.
func (t *typeTable) addLibraryFunc(f *types.Func, entry catalog.Entry) string {
	key := f.Origin().FullName()
	if t.libraryFuncs[key] {
		return key
	}
	t.libraryFuncs[key] = true

	var params []Value
	for param := range f.Signature().Params().Variables() {
		params = append(params, Value{Kind: Param, Index: len(params), Tx: t.libs.isTx(param.Type())})
	}
	// The receiver is marked as a transaction only where it has a role, and not in Site.Recv.
	recvInRole := Value{Kind: Recv, Tx: t.libs.isTx(recvType(f.Signature()))}
	site := Site{
		Func:    entry.Func,
		Effects: entry.Effects,
		Notes:   entry.Notes,
		Roles:   rolesOf(entry, recvInRole, params),
		Recv:    Value{Kind: Recv},
		Args:    params,
	}
	stub := &Func{Key: key, Name: shortName(entry.Func), Library: true, Sites: []Site{site}, Body: []Step{{Op: Do, Site: 0}}}
	t.out.Funcs = append(t.out.Funcs, stub)
	return key
}
