package effects

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/wiring"
)

// An exprWirer translates expressions into wiring nodes.
type exprWirer struct {
	wiringInput
	// elements maps the source text x[i] to the variable that holds the current element, while the body of a loop
	// over x with the index i is translated.
	elements map[string]string
	// funcLiteral translates a function literal, whose body consists of statements.
	funcLiteral func(key string, sig *types.Signature, body *ast.BlockStmt) wiring.Node
}

// maxWiredText bounds the bytes of a string constant in the wiring.
const maxWiredText = 64

// value translates an expression. It also labels the node with two roles of the expression's type: the Shape
// is the role in HTTP routing, such as handler, and the Sort is the role in database transactions, such as
// pool.
func (w *exprWirer) value(e ast.Expr) wiring.Node {
	t := w.typeOf(e)
	if results, ok := t.(*types.Tuple); ok && results.Len() > 0 {
		t = results.At(0).Type()
	}
	e = ast.Unparen(e)
	n := w.expression(e)
	n.Shape = w.shapes.shape(t)
	// The sort Driver follows from the function that is named, so the type must not overwrite it.
	if isDatabaseFunc := n.Sort == wiring.Driver; !isDatabaseFunc {
		n.Sort = w.sort(t)
	}
	if w.isNonNilError(e) {
		return node(wiring.Error, "", n)
	}
	return n
}

// values translates expressions whose values are assigned or passed. A struct is copied, unless the struct is new.
func (w *exprWirer) values(list ...ast.Expr) (nodes []wiring.Node) {
	for _, e := range list {
		n := w.value(e)
		isNew := n.Op == wiring.Struct || n.Op == wiring.Call
		if !isNew && isStruct(w.typeOf(e)) {
			n = wiring.Node{Op: wiring.Copy, Shape: n.Shape, Kids: []wiring.Node{n}}
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// optionalValue is like value, for an expression that may be absent.
func (w *exprWirer) optionalValue(e ast.Expr) wiring.Node {
	if e == nil {
		return opaqueNode()
	}
	return w.value(e)
}

// expression builds the node that value then labels. The expression e has no outer parentheses. A struct and a
// pointer to the struct have the same node.
func (w *exprWirer) expression(e ast.Expr) wiring.Node {
	switch {
	case w.constantOf(e) != nil:
		return w.constant(w.info().Types[e])
	case w.isNil(e):
		return node(wiring.Nil, "")
	case w.isType(e):
		return opaqueNode()
	case w.isHTTPMethod(e):
		return node(wiring.Verb, "") // r.Method
	}
	switch e := e.(type) {
	case *ast.Ident:
		return w.identifier(e)
	case *ast.SelectorExpr:
		return w.selector(e)
	case *ast.CallExpr:
		return w.call(e)
	case *ast.CompositeLit:
		return w.compositeLiteral(e)
	case *ast.KeyValueExpr:
		// This is the element Tx: tx of an opaque literal, such as lib.Options{Tx: tx}. The name Foreign
		// lets a transaction in the element's value pass to that literal.
		return node(wiring.Opaque, wiring.Foreign, w.value(e.Key), w.value(e.Value))
	case *ast.FuncLit:
		if sig, ok := w.typeOf(e).(*types.Signature); ok {
			return w.funcLiteral(w.literals[e], sig, e.Body)
		}
	case *ast.TypeAssertExpr:
		return w.value(e.X)
	case *ast.StarExpr:
		if isStruct(w.typeOf(e)) { // any other dereference is opaque
			return w.value(e.X)
		}
	case *ast.UnaryExpr:
		return w.unary(e)
	case *ast.BinaryExpr:
		return w.binary(w.value(e.X), e.Op, e.Y)
	case *ast.IndexExpr:
		return w.index(e)
	}
	return w.opaque(e)
}

// opaque translates a construct that has no Op of its own. The direct subexpressions become the operands.
func (w *exprWirer) opaque(construct ast.Node) wiring.Node {
	var operands []wiring.Node
	ast.Inspect(construct, func(inner ast.Node) bool {
		e, isExpr := inner.(ast.Expr)
		if !isExpr || inner == construct {
			return true
		}
		operands = append(operands, w.value(e))
		return false
	})
	return opaqueNode(operands...)
}

// constant translates a constant. The node keeps a named type, which distinguishes the keys of a context.
func (w *exprWirer) constant(c types.TypeAndValue) wiring.Node {
	n := node(wiring.Text, "")
	if c.Value.Kind() == constant.String {
		s := constant.StringVal(c.Value)
		n.Name = s[:min(len(s), maxWiredText)]
	} else {
		n.Name = c.Value.String()
	}
	if ownType := w.ownType(c.Type); ownType != "" {
		n.Names = []string{ownType}
	}
	return n
}

func (w *exprWirer) identifier(id *ast.Ident) wiring.Node {
	switch obj := w.object(id).(type) {
	case *types.Func:
		return w.markDriver(obj, node(wiring.Func, obj.Origin().FullName()))
	case *types.Var:
		if isGlobal(obj) {
			return node(wiring.Global, qualified(obj))
		}
		return node(wiring.Var, w.variable(obj.Pos()))
	}
	return opaqueNode()
}

func (w *exprWirer) selector(e *ast.SelectorExpr) wiring.Node {
	sel := w.info().Selections[e]
	switch {
	case w.packageOf(e.X) != nil: // pkg.Name
		return w.identifier(e.Sel)
	case sel == nil: // the type of X is unknown
		return node(wiring.Method, e.Sel.Name, w.value(e.X))
	case sel.Kind() == types.MethodExpr: // Type.Method
		return opaqueNode(w.identifier(e.Sel))
	}
	owner, ownerType := w.selectEmbedded(w.value(e.X), sel)
	method, isMethod := sel.Obj().(*types.Func)
	switch {
	case !isMethod:
		return node(wiring.Field, e.Sel.Name, owner)
	case isInterface(ownerType):
		return w.markDriver(method, node(wiring.Method, e.Sel.Name, owner))
	}
	return w.markDriver(method, node(wiring.Func, method.Origin().FullName(), owner))
}

// selectEmbedded makes the embedded fields of a selection explicit: for s.Get, which means s.Router.Get,
// the result is s.Router with its type. The embedded fields of a library's struct stay implicit.
func (w *exprWirer) selectEmbedded(owner wiring.Node, sel *types.Selection) (wiring.Node, types.Type) {
	t := sel.Recv()
	indexes := sel.Index()
	embeddedFields := indexes[:len(indexes)-1] // the last index is that of the selected field or method
	for _, i := range embeddedFields {
		fieldType := structField(t, i)
		n := named(t)
		isOwnStruct := n != nil && isStruct(n) && w.ownType(t) != ""
		if isOwnStruct {
			field := n.Underlying().(*types.Struct).Field(i)
			owner = node(wiring.Field, field.Name(), owner)
			owner.Sort = w.sort(fieldType)
		}
		t = fieldType
	}
	return owner, t
}

func (w *exprWirer) unary(e *ast.UnaryExpr) wiring.Node {
	switch {
	case e.Op == token.AND && isStruct(w.typeOf(e.X)): // a struct and its pointer have the same node
		return w.value(e.X)
	case e.Op == token.AND:
		return node(wiring.Address, "", w.value(e.X))
	case e.Op == token.NOT:
		return node(wiring.Operator, "!", w.value(e.X))
	}
	return w.opaque(e)
}

// binary translates a binary operation whose left operand is translated already.
// The tree has one test for nil, so x == nil becomes !(x != nil).
func (w *exprWirer) binary(left wiring.Node, op token.Token, right ast.Expr) wiring.Node {
	if !w.isNil(right) {
		return node(wiring.Operator, op.String(), left, w.value(right))
	}
	notNil := node(wiring.Operator, wiring.NotNil, left)
	if op == token.EQL {
		return node(wiring.Operator, "!", notNil)
	}
	return notNil
}

func (w *exprWirer) index(e *ast.IndexExpr) wiring.Node {
	if loopVariable, ok := w.elements[types.ExprString(e)]; ok {
		return node(wiring.Var, loopVariable)
	}
	if w.isType(e.Index) { // an instance of a generic function
		return w.value(e.X)
	}
	return opaqueNode(w.value(e.X), w.value(e.Index))
}

// isHTTPMethod recognises r.Method and c.Method() for a request r or c.
func (w *exprWirer) isHTTPMethod(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok && len(call.Args) == 0 {
		e = call.Fun
	}
	selector, ok := e.(*ast.SelectorExpr)
	return ok && selector.Sel.Name == "Method" && isRequest(w.typeOf(selector.X))
}

// isNonNilError recognises a new error, such as errors.New("…"), and a sentinel error, such as ErrMissing.
func (w *exprWirer) isNonNilError(e ast.Expr) bool {
	if call, ok := e.(*ast.CallExpr); ok {
		f, ok := w.callee(call).(*types.Func)
		if !ok {
			return false
		}
		return f.FullName() == "errors.New" || f.FullName() == "fmt.Errorf" || f.Name() == "NewHTTPError"
	}
	name := strings.ToLower(lineage.LastName(e))
	hasSentinelName := name != "err" && strings.HasPrefix(name, "err") // a plain err is a scratch variable, which may be nil
	return hasSentinelName && isError(w.typeOf(e)) && w.expression(e).Op == wiring.Global
}
