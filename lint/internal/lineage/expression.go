package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// This file walks expressions. Each method adds the nodes of an expression to the graph, and returns the index of
// the result's node. A Mix node is computed from all its inputs, and its Form says how, such as Concat for strings.

// maxText bounds the bytes that are kept of a constant.
const maxText = 80

// value adds the nodes of an expression, which may be nil, and returns the node of the result.
func (b *builder) value(e ast.Expr) int {
	node := b.expression(e)
	if node != zero && b.graph[node].Quantity == NoQuantity {
		b.graph[node].Quantity = quantityOf(b.Info.TypeOf(e))
	}
	return node
}

// expression is [builder.value] without the Quantity.
// A reslice, a type assertion and a unary operation other than a receive (&x, *p, -x, !x) have the node of their operand.
func (b *builder) expression(e ast.Expr) int {
	if e == nil || b.Info.Types[e].IsNil() {
		return zero
	}
	if text, ok := b.constant(e); ok {
		return b.constantValue(e, text)
	}
	if f, ok := b.object(b.uninstantiated(e)).(*types.Func); ok {
		return b.funcValue(b.uninstantiated(e), f)
	}
	switch e := e.(type) {
	case *ast.ParenExpr:
		return b.value(e.X)
	case *ast.StarExpr:
		return b.value(e.X)
	case *ast.SliceExpr:
		return b.value(e.X)
	case *ast.TypeAssertExpr:
		return b.value(e.X)
	case *ast.UnaryExpr:
		operand := b.value(e.X)
		if e.Op == token.ARROW {
			return b.addTyped(e, Node{Op: Element, Index: int(Received), In: []int{operand}})
		}
		return operand
	case *ast.BinaryExpr:
		return b.binary(e)
	case *ast.IndexExpr:
		return b.index(e)
	case *ast.CompositeLit:
		return b.compositeLiteral(e)
	case *ast.CallExpr:
		return b.call(e)
	case *ast.FuncLit:
		return b.funcLiteral(e)
	case *ast.SelectorExpr:
		isPackageMember := b.Info.Selections[e] == nil && b.object(e) != nil
		if isPackageMember {
			return b.variable(e)
		}
		return b.selector(e)
	}
	return b.variable(e)
}

// valuesOfArguments returns one node for each argument of a call.
func (b *builder) valuesOfArguments(args []ast.Expr) []int { return b.values(args, 0) }

// values returns at least n nodes for a list of expressions, which may be one call with n results.
func (b *builder) values(list []ast.Expr, n int) []int {
	nodes := make([]int, max(n, len(list)))
	for i, e := range list {
		nodes[i] = b.value(e)
	}
	isSingleCall := len(list) == 1 && b.graph[nodes[0]].Op == Result
	if !isSingleCall {
		return nodes
	}
	// nodes[0] is the first result. Each further result has the same input, which is the Call node.
	call := b.graph[nodes[0]].In
	results, _ := b.Info.TypeOf(list[0]).(*types.Tuple) // nil for a single result, and then Len is 0
	for i := 1; i < min(n, results.Len()); i++ {
		nodes[i] = b.add(Node{Op: Result, Index: i, In: call, Holds: b.holdsOf(results.At(i).Type())})
	}
	return nodes
}

// constantValue adds a constant with the given text. The empty string is the zero value.
func (b *builder) constantValue(e ast.Expr, text string) int {
	if text == "" {
		return zero
	}
	n := Node{Op: Const, Text: text[:min(len(text), maxText)]}
	if isNamed(b.Info.TypeOf(e), "time", "Duration") {
		n.Key = Duration
	}
	return b.add(n)
}

// variable returns the node of a local or a package variable.
func (b *builder) variable(e ast.Expr) int {
	v, ok := b.object(e).(*types.Var)
	switch {
	case !ok: // such as the name of a package, or an unresolved name
		return zero
	case isGlobal(v) && v.Pkg().Name() == "rand":
		return b.randomSource(e, v)
	case isGlobal(v):
		return b.addTyped(e, Node{Op: Global, Text: "the package variable " + v.Name(), Key: globalKey(v)})
	case b.pointsTo[v] != nil: // after p := &order, p has the current value of order
		return b.value(b.pointsTo[v])
	}
	return b.vars[v]
}

// randomSource models a use of a variable such as rand.Reader as a call with a random result.
func (b *builder) randomSource(e ast.Expr, v *types.Var) int {
	nameStart := e.End() - token.Pos(len(v.Name()))
	call := b.add(Node{
		Op: Call, Text: "rand." + v.Name(), Key: globalKey(v), Index: int(Random),
		In: []int{zero}, At: b.place(nameStart), Depth: b.depth,
	})
	return b.add(Node{Op: Result, In: []int{call}})
}

func (b *builder) binary(e *ast.BinaryExpr) int {
	left := b.value(e.X)
	var right int
	if e.Op == token.LAND || e.Op == token.LOR {
		b.within(Block, func() { right = b.value(e.Y) }) // the right operand may be skipped
	} else {
		right = b.value(e.Y)
	}
	if e.Op == token.EQL || e.Op == token.NEQ {
		// An enclosing if statement turns a comparison with a constant into a path condition; see guard.go.
		b.equalities[e] = append(b.equals(left, e.Y), b.equals(right, e.X)...)
		comparesErrorWithNil := isError(b.Info.TypeOf(e.X)) && b.Info.Types[e.Y].IsNil()
		if comparesErrorWithNil {
			return b.add(Node{Op: Mix, Text: Failure, In: []int{left, right}})
		}
	}
	return b.addMix(b.operatorForm(e.Op, b.Info.TypeOf(e)), left, right)
}

// operatorForm returns the form of the Mix for a binary operator whose result has the given type.
func (s *Source) operatorForm(op token.Token, result types.Type) Form {
	switch op {
	case token.LSS, token.GTR, token.LEQ, token.GEQ:
		return Ordered
	case token.ADD, token.SUB, token.ADD_ASSIGN, token.SUB_ASSIGN:
		if isString(result) {
			return Concat
		}
		if s.holdsOf(result) == Scalar {
			return Sum
		}
	}
	return Blend
}

// index adds x[i]. A map's entry with a constant key is like a field.
func (b *builder) index(e *ast.IndexExpr) int {
	_, isMap := underlying(b.Info.TypeOf(e.X)).(*types.Map)
	if key, isConstant := b.constant(e.Index); isMap && isConstant {
		return b.addTyped(e, Node{Op: Field, Text: key, In: []int{b.value(e.X)}})
	}
	index := b.value(e.Index)
	collection := b.value(e.X)
	return b.addTyped(e, Node{Op: Element, Text: types.ExprString(e.Index), In: []int{collection}, With: []int{index}})
}

// selector adds the read of a field.
func (b *builder) selector(e *ast.SelectorExpr) int {
	if b.isRequestTarget(e) {
		return b.addRequestTarget()
	}
	n := Node{Op: Field, Text: e.Sel.Name}
	if sel := b.Info.Selections[e]; sel != nil {
		n = b.fieldNode(Field, declaringStruct(sel), sel.Obj(), e.Pos())
	}
	n.In = []int{b.value(e.X)}
	return b.addTyped(e, n)
}

// isRequestTarget recognises the method or address of an HTTP request, such as r.Method, r.URL.Path or c.FullPath().
// Many different requests share that value, so it is modelled as a Global. The query string does not count.
func (s *Source) isRequestTarget(e *ast.SelectorExpr) bool {
	url, isSelector := e.X.(*ast.SelectorExpr)
	isRequestURL := isSelector && url.Sel.Name == "URL" && isNamed(s.Info.TypeOf(url.X), "net/http", "Request")
	if isRequestURL {
		return e.Sel.Name != "Query" && e.Sel.Name != "RawQuery"
	}
	switch e.Sel.Name {
	case "Method", "Host", "Proto", "RequestURI", "Pattern", "Path", "FullPath", "OriginalURL":
		owner := named(s.Info.TypeOf(e.X))
		isLibraryType := owner != nil && s.inLibrary(owner.Obj())
		return isLibraryType && slices.Contains([]string{"Request", "Context", "Ctx"}, owner.Obj().Name())
	}
	return false
}

func (b *builder) addRequestTarget() int {
	return b.add(Node{Op: Global, Text: "the request's method or address", Holds: Scalar})
}
