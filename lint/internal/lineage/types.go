package lineage

import (
	"go/types"
	"slices"
)

// This file names and classifies Go's types and objects.

// TypeKey returns the import path and name of a named type or of a pointer to one, or "".
func TypeKey(t types.Type) string {
	if n := named(t); n != nil && n.Obj().Pkg() != nil {
		return globalKey(n.Obj())
	}
	return ""
}

// FuncKey returns the import path, the receiver's type and the name of a function, joined by dots.
func FuncKey(f *types.Func) string {
	if recv := f.Signature().Recv(); recv != nil {
		return TypeKey(recv.Type()) + "." + f.Name()
	}
	return globalKey(f)
}

func globalKey(obj types.Object) string { return obj.Pkg().Path() + "." + obj.Name() }

// Deref returns the type behind a pointer, or else the type itself, without aliases.
func Deref(t types.Type) types.Type {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	return types.Unalias(t)
}

// underlying returns the underlying type of T for both T and *T.
func underlying(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	return Deref(t).Underlying()
}

// named returns the named type T for both T and *T, or nil.
func named(t types.Type) *types.Named {
	n, _ := Deref(t).(*types.Named)
	return n
}

func isNamed(t types.Type, pkg, name string) bool {
	n := named(t)
	return n != nil && n.Obj().Name() == name && n.Obj().Pkg() != nil && n.Obj().Pkg().Path() == pkg
}

func isGlobal(obj types.Object) bool { return obj.Pkg() != nil && obj.Parent() == obj.Pkg().Scope() }

func isError(t types.Type) bool { return t == types.Universe.Lookup("error").Type() }

func isString(t types.Type) bool {
	basic, ok := underlying(t).(*types.Basic)
	return ok && basic.Info()&types.IsString != 0
}

func quantityOf(t types.Type) Quantity {
	if isNamed(t, "time", "Time") {
		return Time
	}
	if basic, ok := underlying(t).(*types.Basic); ok {
		if basic.Info()&types.IsNumeric != 0 && !isNamed(t, "time", "Duration") {
			return Number
		}
	} else if n := named(t); n != nil && n.Obj().Pkg() != nil && IsNumberPackage(n.Obj().Pkg().Name()) {
		return Number
	}
	return NoQuantity
}

// IsNumberPackage reports whether a package's name is that of a library for decimals or money.
func IsNumberPackage(name string) bool {
	return slices.Contains([]string{"big", "decimal", "apd", "money"}, name)
}

// isReference reports whether a callee can change data through a value of a type.
func isReference(t types.Type) bool {
	if t == nil || isError(t) || isNamed(t, "context", "Context") {
		return false
	}
	switch t.Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Slice, *types.Interface:
		return true
	}
	return false
}

// isWriter reports whether a type of the standard library accumulates the data that is written to it.
func isWriter(t types.Type) bool {
	n := named(t)
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	switch n.Obj().Pkg().Path() {
	case "io":
		return n.Obj().Name() == "Writer"
	case "hash":
		return slices.Contains([]string{"Hash", "Hash32", "Hash64"}, n.Obj().Name())
	}
	return isNamed(t, "bytes", "Buffer") || isNamed(t, "strings", "Builder") || isNamed(t, "encoding/json", "Encoder")
}

// isAbstract reports whether a function is the method of an interface. The function may be nil.
func isAbstract(f *types.Func) bool {
	return f != nil && f.Signature().Recv() != nil && types.IsInterface(f.Signature().Recv().Type())
}

// isProtoMethod reports whether a method belongs to a Protocol Buffers message.
func isProtoMethod(f *types.Func) bool {
	recv := f.Signature().Recv()
	if recv == nil {
		return false
	}
	method, _, _ := types.LookupFieldOrMethod(recv.Type(), true, nil, "ProtoMessage")
	return method != nil
}

// paramType returns the type of parameter i of a function type, or nil.
func paramType(fun types.Type, i int) types.Type {
	if sig, ok := underlying(fun).(*types.Signature); ok && i < sig.Params().Len() {
		return sig.Params().At(i).Type()
	}
	return nil
}

// elementType returns the type of the elements of a collection, or nil.
func elementType(t types.Type) types.Type {
	if collection, ok := underlying(t).(interface{ Elem() types.Type }); ok {
		return collection.Elem()
	}
	return nil
}
