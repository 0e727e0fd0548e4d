package effects

import (
	"go/ast"
	"go/types"
)

// A flowRecorder records the assignments of one function that the linker needs to resolve
// dynamic calls. This file handles the flows into types, flow_slot.go the flows of functions
// and channels, and flow_store.go the stores of interfaces and SQL statements.
// After the following flow into a type, a call of Bus.Publish may reach (*Kafka).Publish:
//
//	var bus Bus = &Kafka{}
//
// In its methods, the expression e is the assigned operand, and v is its abstract value.
type flowRecorder struct {
	*source
	table   *typeTable
	out     *Package
	body    *bodyBuilder
	fn      *Func
	results callResults
}

func (r *flowRecorder) add(f Flow) { r.out.Flows = append(r.out.Flows, f) }

// intoGlobal records an assignment to a package variable, which may be the blank identifier.
func (r *flowRecorder) intoGlobal(variable types.Object, e ast.Expr, v Value) {
	if variable == nil {
		return
	}
	r.intoType(variable.Type(), e, v)
	if variable.Name() != "_" {
		r.store(qualified(variable), variable.Type(), e, v, outsideLiteral)
	}
	if isGlobal(variable) {
		r.intoSlot(qualified(variable), variable.Type(), v)
	}
}

// intoType records an assignment to a target of an interface type or a named function type.
// It ignores other targets, and nil.
func (r *flowRecorder) intoType(target types.Type, e ast.Expr, v Value) {
	isStaticFunc := v.Kind == FuncRef && !v.isInterfaceMethod()
	if n := named(target); n != nil && isStaticFunc { // var h http.HandlerFunc = serve
		if _, isFuncType := n.Underlying().(*types.Signature); isFuncType {
			r.add(Flow{Into: Ref{Name: qualified(n.Obj())}, Func: v.Text, Typed: true})
		}
	}
	r.convert(target, r.typeOf(e))
}

// convert records the conversion of a type to an interface with methods.
func (r *flowRecorder) convert(target, from types.Type) {
	if !isDispatchInterface(target) || from == nil || types.Identical(target, from) {
		return
	}
	mayImplement := isInterface(from) || hasMethods(from)
	if !mayImplement {
		return
	}
	into := r.table.interfaceRef(target)
	fromRef := ref(from)
	if isInterface(from) {
		fromRef = r.table.interfaceRef(from)
	} else if concrete := named(from); !r.isOwn(concrete.Obj()) { // hasMethods has shown that the type is named
		r.table.addLibraryType(concrete) // an own type is in the summary of the package that declares it
	}
	r.add(Flow{Into: into, From: &fromRef})
}

// convertTuple records the conversions of a call's results to parameters or other results.
func (r *flowRecorder) convertTuple(targets, from *types.Tuple) {
	for i := range min(targets.Len(), from.Len()) {
		r.convert(targets.At(i).Type(), from.At(i).Type())
	}
}

// isDispatchInterface reports whether a type is an interface with methods, other than error.
// A conversion to such a type is recorded as a flow. Unlike hasImplementers, it accepts context.Context.
func isDispatchInterface(t types.Type) bool {
	if !isInterface(t) || isError(t) {
		return false
	}
	return t.Underlying().(*types.Interface).NumMethods() > 0
}

// hasMethods reports whether a type is T or *T, for a named type T with methods.
func hasMethods(t types.Type) bool {
	n := named(t)
	return n != nil && pointerMethods(n).Len() > 0
}
