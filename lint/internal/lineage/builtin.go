package lineage

import (
	"go/ast"
	"go/types"
)

// builtin adds a conversion or a call of a built-in function, and returns the node of the result.
// name is the unqualified name of the type or the function. The result is usually a Mix, a node that is
// computed from all its inputs. The form of the Mix says how:
//
//	T(x), copy(dst, x)    // Copy: keeps the last input
//	min(a, b)             // Ordered: picks an input by size
//	append(list, x)       // Appended
//	append(list, more...) // Joined
//	len(x)                // Blend: any other computation
func (b *builder) builtin(name string, e *ast.CallExpr) int {
	allocatesZero := name == "new" && len(e.Args) == 1 && b.Info.Types[e.Args[0]].IsType()
	if name == "make" || allocatesZero {
		return zero
	}
	args := b.valuesOfArguments(e.Args)
	isConversion := b.Info.Types[e.Fun].IsType()
	var result int
	switch {
	case len(args) == 0: // recover()
		return b.addMix(Blend)
	case isConversion, name == "new", name == "copy": // T(x), new(x) and copy(dst, x) all keep the value of x
		args[0] = b.convert(args[0], b.typeAt(e.Args, 0), b.Info.TypeOf(e))
		result = b.addMix(Copy, args...)
	case name == "append":
		result = b.appendCall(e, args)
	case name == "min", name == "max":
		result = b.addMix(Ordered, args...)
	default:
		result = b.addMix(Blend, args...)
	}
	convertsPointer := name == "uintptr" && len(e.Args) == 1 && b.Info.TypeOf(e.Args[0]) == types.Typ[types.UnsafePointer]
	if convertsPointer {
		return b.addUnknown(memoryAddress)
	}
	if name == "copy" { // copy(dst, src) assigns to dst
		b.assign(b.referent(e.Args[0]), result)
	}
	return result
}

// appendCall adds the result of append, whose arguments have the given nodes.
func (b *builder) appendCall(e *ast.CallExpr, args []int) int {
	if e.Ellipsis.IsValid() {
		if startsEmpty := b.graph.Plain(args[0]) == zero; startsEmpty { // append([]T(nil), list...)
			return b.addMix(Copy, args...)
		}
		return b.addMix(Joined, args...)
	}
	for i := 1; i < len(args); i++ {
		args[i] = b.convert(args[i], b.typeAt(e.Args, i), elementType(b.Info.TypeOf(e)))
	}
	return b.addMix(Appended, args...)
}
