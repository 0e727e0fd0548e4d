package lineage

import (
	"go/ast"
	"go/types"
	"slices"
)

// This file adds the nodes of a call: one Call node, one Result node, and a new node for each operand that the callee
// may change. The operands are the receiver, as operand 0, and then the arguments. An int is the index of a node.

// A callSite is a call expression with its resolved callee.
type callSite struct {
	expr     *ast.CallExpr
	fun      ast.Expr          // the called expression, without type arguments
	fn       *types.Func       // the declared callee; nil for a function value or an unresolved name
	resolved bool              // the type checker knows the function or variable that fun names
	selector *ast.SelectorExpr // fun, if it has the form x.Method or pkg.Func; otherwise nil
	operands []ast.Expr        // first the x of x.Method, or fun if there is no selector; then the arguments
	library  bool              // a library declares fn
}

func (s *Source) newCallSite(e *ast.CallExpr, fun ast.Expr) *callSite {
	callee := s.object(fun)
	c := &callSite{expr: e, fun: fun, resolved: callee != nil, operands: append([]ast.Expr{fun}, e.Args...)}
	c.fn, _ = callee.(*types.Func)
	c.library = c.fn != nil && s.inLibrary(c.fn)
	callsVariable := c.resolved && c.fn == nil // in s.callback(), the called value is the whole field, and s is no receiver
	if selector, ok := fun.(*ast.SelectorExpr); ok && !callsVariable {
		c.selector = selector
		c.operands[0] = selector.X
	}
	return c
}

// call adds a call and the changes that the call may make to its operands. It returns the first result.
func (b *builder) call(e *ast.CallExpr) int {
	fun := b.uninstantiated(e.Fun)
	if _, isBuiltin := b.object(fun).(*types.Builtin); isBuiltin || b.Info.Types[e.Fun].IsType() {
		return b.builtin(LastName(fun), e)
	}
	c := b.newCallSite(e, fun)
	if c.selector != nil && len(e.Args) == 0 && b.isRequestTarget(c.selector) {
		return b.addRequestTarget()
	}
	n := b.callNode(c)
	if result, ok := b.intrinsic(c, &n); ok {
		return result
	}
	b.markPrintedAddresses(c, n.In)
	isSetter := false // the callee only sets a header or an idempotency key; see setter.go
	if c.mayBeSetter() {
		isSetter = b.applySetter(c, n.In) // may replace inputs of n
	}
	n.In = b.packVariadic(e, n.In)
	if isSetter {
		n.Index = int(Pure) // the Index of a Call is its Class; a setter's result depends only on the operands
	}
	call := b.add(n)
	if !isSetter {
		for i := range c.operands {
			b.changeOperand(c, i, call)
		}
	}
	return b.add(Node{Op: Result, In: []int{call}, Holds: b.holdsOf(b.firstResultType(e))})
}

func (s *Source) firstResultType(call *ast.CallExpr) types.Type {
	t := s.Info.TypeOf(call)
	if results, ok := t.(*types.Tuple); ok && results.Len() > 0 {
		return results.At(0).Type()
	}
	return t
}

// callNode adds the operands of a call, and returns the Call node without adding that node.
func (b *builder) callNode(c *callSite) Node {
	start := b.place(c.expr.Pos())
	n := Node{Op: Call, Text: LastName(c.fun), At: start, Start: start, Depth: b.depth, Guard: b.guard}
	if c.selector != nil {
		n.At = b.place(c.selector.Sel.Pos())
	}
	receiver := zero
	if isPlainFunction := c.fn != nil && c.selector == nil; !isPlainFunction { // f(x) has neither a receiver nor a called value
		receiver = b.value(c.operands[0])
	}
	if c.fn != nil {
		n.Key = FuncKey(c.fn)
		n.With = b.typeArguments(c.fun, c.fn)
		if b.Types != nil {
			n.Role = b.Types.CallRole(c.expr, c.fn)
		}
	} else if c.selector != nil { // the callee's package is missing
		n.Key = n.Text
	}
	n.In = append([]int{receiver}, b.arguments(c)...)
	if c.library {
		n.Text = c.fn.Pkg().Name() + "." + c.fn.Name()
		n.Index = int(b.classify(c))
	}
	return n
}

// arguments adds the arguments of a call, converted to the types of the parameters.
func (b *builder) arguments(c *callSite) []int {
	nodes := b.valuesOfArguments(c.expr.Args)
	sig, _ := underlying(b.Info.TypeOf(c.expr.Fun)).(*types.Signature)
	if c.fn != nil {
		sig = c.fn.Origin().Signature() // a type parameter counts as an interface here, so its argument is boxed
	}
	onlyPrints := c.inPackage("fmt") || c.inPackage("log") || c.inPackage("log/slog")
	if sig == nil || onlyPrints { // no analysis needs the types of printed values
		return nodes
	}
	last := sig.Params().Len() - 1
	for i := range nodes {
		from, to := b.typeAt(c.expr.Args, i), paramType(sig, i)
		isVariadicElement := sig.Variadic() && i >= last && !c.expr.Ellipsis.IsValid()
		if isVariadicElement {
			to = elementType(paramType(sig, last))
		}
		if _, isStruct := underlying(from).(*types.Struct); isStruct && isAbstract(c.fn) {
			to = types.Universe.Lookup("any").Type() // record the type, because the method's implementation may be missing
		}
		nodes[i] = b.convert(nodes[i], from, to)
	}
	return nodes
}

// inPackage reports whether the package with an import path declares the callee.
func (c *callSite) inPackage(path string) bool {
	return c.fn != nil && c.fn.Pkg() != nil && c.fn.Pkg().Path() == path
}

// packVariadic replaces the variadic arguments among the inputs of a Call by one list.
func (b *builder) packVariadic(e *ast.CallExpr, inputs []int) []int {
	sig, ok := underlying(b.Info.TypeOf(e.Fun)).(*types.Signature)
	if !ok || !sig.Variadic() || len(inputs) < sig.Params().Len() {
		return inputs
	}
	form := List
	if e.Ellipsis.IsValid() { // f(list...)
		form = Joined
	}
	first := sig.Params().Len() // the input of the last parameter, because input 0 is the receiver
	list := b.addMix(form, inputs[first:]...)
	return append(slices.Clone(inputs[:first]), list)
}

// changeOperand gives operand i of a call a new node, if the callee may change the operand.
// After load(&order), for example, order is an After node whose inputs are the old order and the call.
func (b *builder) changeOperand(c *callSite, i, call int) {
	operand := c.operands[i]
	target := b.referent(operand)
	if target == nil { // the operand is no variable or field, so later code cannot read a change
		return
	}
	t := b.Info.TypeOf(operand)
	isReceiver := i == 0
	if c.library && isReceiver && !isWriter(t) { // client.Do(req) is taken not to change client
		return
	}
	_, isAddress := operand.(*ast.UnaryExpr)
	if !isAddress && b.hasRole(target) { // f(msg.Value) only reads the body, but f(&msg.Value) may write it
		return
	}
	if isReceiver && c.fn != nil && c.fn.Signature().Recv() != nil {
		t = c.fn.Signature().Recv().Type() // x.M() passes &x if M has a pointer receiver
	}
	// A library's receiver that gets here is a writer, as h in h.Write(data). An argument may be one too: fmt.Fprint(h, x).
	paramIndex := i - 1
	isWrittenTo := c.library && (isReceiver || isWriter(paramType(c.fn.Type(), paramIndex)))
	switch {
	case isWrittenTo: // the writer now holds a combination of all operands
		operands := b.graph[call].In
		b.assign(target, b.add(Node{Op: Mix, Index: int(Written), In: operands, With: []int{call}}))
	case isReference(t):
		old := b.value(target)
		b.assign(target, b.addTyped(operand, Node{Op: After, Index: i, In: []int{old, call}}))
	}
}

// hasRole reports whether an expression names a field that has a role for events, such as the body of a message.
func (s *Source) hasRole(e ast.Expr) bool {
	field := s.object(e)
	return s.Types != nil && field != nil && s.Types.FieldRole(field) != ""
}
