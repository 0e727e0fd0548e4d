package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// binary returns an operation whose left operand has the given node.
func (w *wirer) binary(left wiring.Node, op token.Token, y ast.Expr) wiring.Node {
	if !w.isNil(y) {
		return node(wiring.Operator, op.String(), left, w.value(y))
	}
	n := node(wiring.Operator, wiring.NotNil, left)
	if op == token.EQL {
		return node(wiring.Operator, "!", n)
	}
	return n
}

// matches returns the condition of a case. The tag may be nil; its value is in the variable.
func (w *wirer) matches(tag ast.Expr, variable string, list []ast.Expr) (n wiring.Node) {
	if tag == nil {
		n = w.value(list[0])
	} else {
		n = w.binary(node(wiring.Var, variable), token.EQL, list[0])
	}
	if len(list) > 1 {
		return node(wiring.Operator, "||", n, w.matches(tag, variable, list[1:]))
	}
	return n
}

// isMethod reports whether an expression is the method of a request.
func (w *wirer) isMethod(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok && len(call.Args) == 0 {
		e = call.Fun
	}
	selector, ok := e.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == "Method" && isRequest(w.typeOf(selector.X))
}

// makesError reports whether an expression is a new error, or a package variable named like ErrMissing.
func (w *wirer) makesError(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		f, ok := w.callee(call).(*types.Func)
		return ok && (f.FullName() == "errors.New" || f.FullName() == "fmt.Errorf" || f.Name() == "NewHTTPError")
	}
	name := strings.ToLower(nameOf(e))
	return name != "err" && strings.HasPrefix(name, "err") && isError(w.typeOf(e)) && w.operation(e).Op == wiring.Global
}

// isPredicate reports whether a function only tests text, such as a method or a key.
func isPredicate(sig *types.Signature) bool {
	return sig.Results().Len() == 1 && text(sig.Results().At(0).Type()) == "bool" && sig.Params().Len() > 0 &&
		!slices.ContainsFunc(slices.Collect(sig.Params().Variables()), func(p *types.Var) bool { return text(p.Type()) != "string" })
}
