package effects

import (
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/wiring"
)

// This file translates calls into wiring, the simplified syntax tree that the abstract interpreters run (package wiring).
// An opaque node stands for a value that is not modelled, and keeps the operands that the value is made from.

// call translates a call expression, which may also be a conversion or a call of a built-in function.
func (w *exprWirer) call(call *ast.CallExpr) wiring.Node {
	args := w.arguments(call)
	if w.isType(call.Fun) && len(args) == 1 {
		return w.conversion(w.typeOf(call.Fun), args[0])
	}
	name := lineage.LastName(call.Fun)
	pos := call.Pos()
	onRequest := false // the callee is a method of a request or of a router's context
	if selector := w.calledSelector(call); selector != nil {
		pos = selector.Sel.Pos()
		onRequest = isRequest(w.typeOf(selector.X))
	}
	_, isBuiltin := w.callee(call).(*types.Builtin)
	switch {
	case w.neverReturns(call):
		return blockNode(opaqueNode(args...), node(wiring.Stop, ""))
	case onRequest && strings.HasPrefix(name, "Abort"): // c.AbortWithStatus(400)
		return blockNode(opaqueNode(args...), node(wiring.Stop, wiring.Abort))
	case onRequest && name == "Next": // c.Next()
		return node(wiring.Next, "")
	case isBuiltin:
		return w.builtinCall(call, args)
	case w.bindsKeyHeader(call):
		return w.keyBinding(call, args)
	}
	n := wiring.Node{Op: wiring.Call, Pos: w.position(pos)}
	n.Kids = append([]wiring.Node{w.value(call.Fun)}, args...)
	if i, ok := statusParameter(w.typeOf(call.Fun)); ok && i < len(args) {
		// In a Call node, Names holds the index of the argument that is an HTTP status.
		n.Names = []string{strconv.Itoa(i)}
	}
	return n
}

// arguments translates the arguments of a call. In f(list...), the last argument is a Spread.
func (w *exprWirer) arguments(call *ast.CallExpr) []wiring.Node {
	args := w.values(call.Args...)
	if call.Ellipsis.IsValid() {
		last := len(args) - 1
		elementType := elem(w.typeOf(call.Args[last]))
		args[last] = node(wiring.Spread, "", args[last])
		args[last].Shape = w.shapes.shape(elementType)
	}
	return args
}

// calledSelector returns x.F of a call x.F(…), unless F is a field or a variable. Otherwise the result is nil.
func (w *exprWirer) calledSelector(call *ast.CallExpr) *ast.SelectorExpr {
	if _, isVar := w.callee(call).(*types.Var); isVar {
		return nil
	}
	selector, _ := uninstantiated(call.Fun).(*ast.SelectorExpr)
	return selector
}

// conversion translates T(x). The conversion gets a node only if T is a concrete type that a summarized
// package declares, because the methods of T may be called later.
func (w *exprWirer) conversion(t types.Type, operand wiring.Node) wiring.Node {
	ownType := w.ownType(t)
	if ownType == "" || isInterface(t) {
		return operand
	}
	return node(wiring.Convert, ownType, operand)
}

func (w *exprWirer) builtinCall(call *ast.CallExpr, args []wiring.Node) wiring.Node {
	switch name := lineage.LastName(call.Fun); {
	case name == "append" && len(args) > 0: // append(list, x) becomes the list {list..., x}
		args[0] = node(wiring.Spread, "", args[0])
		return node(wiring.List, "", args...)
	case name == "new" && len(args) == 1 && w.isType(call.Args[0]):
		if ownType := w.ownType(w.typeOf(call)); ownType != "" { // new(T) is like &T{}
			return node(wiring.Struct, ownType)
		}
	case name == "len":
		return node(wiring.Operator, wiring.Length, args...)
	}
	return opaqueNode(args...)
}

// bindsKeyHeader recognises a call that copies the headers into a struct with a field for the idempotency key:
//
//	c.ShouldBindHeader(&headers)
//	c.ShouldBindWith(&headers, binding.Header)
func (w *exprWirer) bindsKeyHeader(call *ast.CallExpr) bool {
	bindsHeaders := takesAllHeaders(lineage.LastName(call.Fun)) || slices.ContainsFunc(call.Args, w.isHeaderBinding)
	return bindsHeaders && slices.ContainsFunc(call.Args, w.hasKeyHeader)
}

// keyBinding translates a call that bindsKeyHeader has recognised. The ReadKey node names the field that
// receives the idempotency key, and says whether the tag of the field requires the header.
func (w *exprWirer) keyBinding(call *ast.CallExpr, args []wiring.Node) wiring.Node {
	target := slices.IndexFunc(call.Args, w.hasKeyHeader)
	field, tag := w.keyHeader(call.Args[target])
	n := node(wiring.ReadKey, field, args[target])
	n.Required = strings.Contains(tag, `binding:"required`)
	return n
}

// statusParameter returns the index of a function's int parameter that is named for an HTTP status.
func statusParameter(t types.Type) (index int, ok bool) {
	sig, ok := underlying(t).(*types.Signature)
	if !ok {
		return 0, false
	}
	for i := range sig.Params().Len() {
		param := sig.Params().At(i)
		name := strings.ToLower(param.Name())
		namesStatus := strings.HasSuffix(name, "code") || strings.HasSuffix(name, "status")
		if namesStatus && param.Type() == types.Typ[types.Int] {
			return i, true
		}
	}
	return 0, false
}
