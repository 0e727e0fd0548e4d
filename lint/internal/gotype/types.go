package gotype

import (
	"go/types"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// This file holds predicates on Go types.

// A container is a pointer, a slice, an array, a map or a channel.
type container interface{ Elem() types.Type }

// typeKey returns the import path and name of a named type, or "".
func typeKey(t types.Type) string {
	named, isNamed := t.(*types.Named)
	if !isNamed || named.Obj().Pkg() == nil {
		return ""
	}
	return named.Obj().Pkg().Path() + "." + named.Obj().Name()
}

func isByte(t types.Type) bool {
	basic, isBasic := t.Underlying().(*types.Basic)
	return isBasic && basic.Kind() == types.Uint8
}

// isBytes reports whether a type is a slice of bytes, or a pointer to such a slice.
func isBytes(t types.Type) bool {
	slice, isSlice := lineage.Deref(t).Underlying().(*types.Slice)
	return isSlice && isByte(slice.Elem())
}

func isStruct(t types.Type) bool {
	_, ok := t.Underlying().(*types.Struct)
	return ok
}

func isAny(t types.Type) bool {
	methods, isInterface := t.Underlying().(*types.Interface)
	return isInterface && methods.Empty()
}

// isPointer reports whether a type is a pointer, by the test of [lineage.Deref].
func isPointer(t types.Type) bool { return lineage.Deref(t) != types.Unalias(t) }

func isInvalid(t types.Type) bool { return t.Underlying() == types.Typ[types.Invalid] }

// isBroken reports whether a type, or the type of its elements, does not compile.
func isBroken(t types.Type) bool {
	if c, isContainer := t.(container); isContainer {
		return isBroken(c.Elem())
	}
	return isInvalid(t)
}

// hasCodecMethod reports whether a type has a method such as MarshalJSON or UnmarshalText. The signature
// is checked only by counting: a marshaller has two results, and an unmarshaller has a parameter and a result.
func hasCodecMethod(t types.Type, name string) bool {
	member, _, _ := types.LookupFieldOrMethod(t, false, nil, name)
	method, isMethod := member.(*types.Func)
	if !isMethod {
		return false
	}
	sig := method.Signature()
	return sig.Params().Len()+sig.Results().Len() == 2
}
