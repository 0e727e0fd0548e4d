package effects

import (
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// This file holds queries on go/types. A type may be nil, as in code that does not type-check.

// named returns the named type T of T or *T, and otherwise nil.
func named(t types.Type) *types.Named {
	t = types.Unalias(t)
	if pointer, ok := t.(*types.Pointer); ok {
		t = types.Unalias(pointer.Elem())
	}
	n, _ := t.(*types.Named)
	return n
}

// typeName returns the unqualified name of T or *T, and "" for an unnamed type.
func typeName(t types.Type) string {
	if n := named(t); n != nil {
		return n.Obj().Name()
	}
	return ""
}

// isNamedOneOf reports whether T or *T has one of the names, in any package.
func isNamedOneOf(t types.Type, names ...string) bool { return isOneOf(typeName(t), names...) }

// isTypeNamed reports whether T or *T is the type pkg.name.
func isTypeNamed(t types.Type, pkg, name string) bool {
	n := named(t)
	return n != nil && n.Obj().Name() == name && pkgPath(n.Obj()) == pkg
}

func underlying(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	return t.Underlying()
}

// elem returns the element type of a channel, slice, array or map, or of a pointer to one.
// For any other type, it returns nil.
func elem(t types.Type) types.Type {
	switch t := underlying(t).(type) {
	case *types.Chan:
		return t.Elem()
	case *types.Slice:
		return t.Elem()
	case *types.Array:
		return t.Elem()
	case *types.Map:
		return t.Elem()
	case *types.Pointer:
		return elem(t.Elem())
	}
	return nil
}

func isChan(t types.Type) bool {
	_, ok := underlying(t).(*types.Chan)
	return ok
}

func isPointer(t types.Type) bool {
	_, ok := underlying(t).(*types.Pointer)
	return ok
}

func isString(t types.Type) bool {
	basic, ok := underlying(t).(*types.Basic)
	return ok && basic.Info()&types.IsString != 0
}

func isTypeParam(t types.Type) bool {
	_, ok := types.Unalias(t).(*types.TypeParam)
	return ok
}

// isInterface reports whether a type is an interface, and not a type parameter.
func isInterface(t types.Type) bool {
	return t != nil && !isTypeParam(t) && types.IsInterface(t)
}

// isError reports whether a type is the predeclared type error.
func isError(t types.Type) bool {
	n, ok := types.Unalias(t).(*types.Named)
	return ok && n.Obj().Name() == "error" && n.Obj().Pkg() == nil
}

// returnsError reports whether the result of a call, or the last one in a tuple of results, is an error.
func returnsError(results types.Type) bool {
	if tuple, ok := results.(*types.Tuple); ok {
		return tuple.Len() > 0 && isError(tuple.At(tuple.Len()-1).Type())
	}
	return isError(results)
}

// firstResult returns the type of a call's only or first result, or nil if the call has none.
func firstResult(results types.Type) types.Type {
	tuple, ok := results.(*types.Tuple)
	switch {
	case !ok:
		return results
	case tuple.Len() == 0:
		return nil
	}
	return tuple.At(0).Type()
}

// recvType returns the type of a method's receiver, and nil for a function.
func recvType(sig *types.Signature) types.Type {
	if sig.Recv() == nil {
		return nil
	}
	return sig.Recv().Type()
}

func pointerMethods(n *types.Named) *types.MethodSet { return types.NewMethodSet(types.NewPointer(n)) }

// hasField reports whether a type is a struct with a matching field.
func hasField(t types.Type, matches func(*types.Var) bool) bool {
	fields, ok := underlying(t).(*types.Struct)
	return ok && slices.ContainsFunc(slices.Collect(fields.Fields()), matches)
}

// structField returns the type of field i of a struct or of a pointer to a struct, or nil.
func structField(t types.Type, i int) types.Type {
	if pointer, ok := underlying(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if fields, ok := underlying(t).(*types.Struct); ok && i < fields.NumFields() {
		return fields.Field(i).Type()
	}
	return nil
}

// selectedType returns the type that has the selected field or method: the type of the x in
// x.f, or the embedded field from which f is promoted.
func selectedType(sel *types.Selection) types.Type {
	t := sel.Recv()
	path := sel.Index()
	for _, i := range path[:len(path)-1] {
		t = structField(t, i)
	}
	return t
}

// jsonName returns the name that a struct tag gives its field in JSON.
func jsonName(tag string) string {
	value := reflect.StructTag(strings.Trim(tag, "`")).Get("json")
	name, _, _ := strings.Cut(value, ",")
	return name
}
