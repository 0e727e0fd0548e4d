package lineage

import (
	"go/ast"
	"go/types"
)

// This file adds the Box nodes, which keep the concrete type of a value in an interface or of a type argument.
// After `var v any = order`, v is a Box with the input order, whose Key names the type of order.

// convert returns the node of a value after its assignment to a type.
// The value is boxed if the type is an interface other than error or a context. Those two are passed
// almost everywhere, and are not the payloads of events.
func (b *builder) convert(value int, from, to types.Type) int {
	if from == nil || to == nil || !types.IsInterface(to) {
		return value
	}
	if isError(to) || b.holdsOf(to) == Context {
		return value
	}
	return b.box(value, from)
}

// box returns a node that records the type of a value. An interface or nil has no type to record.
func (b *builder) box(value int, t types.Type) int {
	if p, ok := Deref(t).(*types.TypeParam); ok { // the caller's type argument decides the type
		param := b.add(Node{Op: TypeParam, Text: b.key, Index: p.Index()})
		return b.add(Node{Op: Box, In: []int{value}, With: []int{param}})
	}
	if types.IsInterface(t) || t == types.Typ[types.UntypedNil] {
		return value
	}
	n := Node{Op: Box, In: []int{value}, Key: TypeKey(t)}
	if b.Types != nil {
		n.Index = b.Types.Shape(t)
	}
	return b.add(n)
}

// typeArguments records the type arguments of a generic function f, such as Order in the expression e = f[Order].
// Each type argument becomes a Box around a zero value. A method has the type arguments of its receiver.
// A library's function or an interface's method has no analysed body, and so gets no nodes.
func (b *builder) typeArguments(e ast.Expr, f *types.Func) (nodes []int) {
	if !b.isOwn(f) || isAbstract(f) {
		return nil
	}
	name, _ := e.(*ast.Ident)
	if selector, ok := e.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	list := b.Info.Instances[name].TypeArgs // Order in f[Order], whether it is written or inferred
	if recv := f.Signature().Recv(); recv != nil && named(recv.Type()) != nil {
		list = named(recv.Type()).TypeArgs() // Order in a method of Queue[Order]
	}
	for t := range list.Types() {
		nodes = append(nodes, b.box(zero, t))
	}
	return nodes
}
