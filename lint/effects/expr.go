package effects

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// An exprWalker walks expressions in the order of evaluation, and returns their abstract values.
type exprWalker struct {
	*walker
	// unused is the expression of the latest expression statement. It tells the statement <-c, which only
	// waits, from a receive whose value the function uses.
	unused ast.Expr
}

func (w *exprWalker) walk(e ast.Expr) Value {
	w.enter()
	defer w.leave()
	if w.isTooDeep() {
		w.body.markSkipped()
		return Value{}
	}
	if c := w.constantOf(e); c != nil {
		return constValue(c)
	}
	switch e := e.(type) {
	case *ast.Ident:
		return w.ident(e)
	case *ast.SelectorExpr:
		return w.selector(e)
	case *ast.FuncLit:
		return Value{Kind: FuncRef, Text: w.summarizeLiteral(e)}
	case *ast.CompositeLit:
		return walkComposite(w.walker, e)
	case *ast.CallExpr:
		return w.calls.walk(e)
	case *ast.UnaryExpr:
		return w.unary(e)
	case *ast.BinaryExpr:
		return w.binary(e)
	case *ast.TypeAssertExpr:
		return w.typeAssertion(e)
	case *ast.IndexExpr:
		return w.index(e)

	// These expressions have the origin of their operand.
	case *ast.ParenExpr:
		return w.walk(e.X)
	case *ast.StarExpr:
		return w.walk(e.X)
	case *ast.IndexListExpr:
		return w.walk(e.X)
	case *ast.SliceExpr:
		return w.walk(e.X)
	}
	return Value{}
}

// walkUnused walks an expression whose value is discarded.
func (w *exprWalker) walkUnused(e ast.Expr) Value {
	w.unused = ast.Unparen(e)
	return w.walk(e)
}

func (w *exprWalker) ident(id *ast.Ident) Value {
	switch obj := w.object(id).(type) {
	case *types.Func:
		w.declareFuncValue(obj.Origin(), nil, id)
		return Value{Kind: FuncRef, Text: obj.Origin().FullName()}
	case *types.Var:
		return w.vars.valueOf(obj)
	}
	return Value{}
}

func (w *exprWalker) unary(e *ast.UnaryExpr) Value {
	operand := w.walk(e.X)
	switch e.Op {
	case token.AND: // &x has the origin of x
		return operand
	case token.ARROW:
		w.channels.await(e.X, e.OpPos)
		if usesValue := w.unused != e; usesValue {
			w.channels.receive(e.X, operand)
		}
		return operand // a received value has the origin of its channel
	}
	return Value{}
}

func (w *exprWalker) binary(e *ast.BinaryExpr) Value {
	left := w.walk(e.X)
	if e.Op == token.LAND || e.Op == token.LOR {
		w.shortCircuit(e)
		return Value{}
	}
	right := w.walk(e.Y)
	if e.Op == token.ADD {
		return concat(left, right)
	}
	return Value{}
}

// shortCircuit walks the right operand of && or || as a branch on the left operand.
func (w *exprWalker) shortCircuit(e *ast.BinaryExpr) {
	ifTrue, ifFalse := w.errors.condition(e.X)
	evaluated := alternative{outcome: ifTrue, walk: func() { w.walk(e.Y) }}
	if e.Op == token.LOR {
		evaluated.outcome = ifFalse
	}
	skipped := alternative{} // the arm without the right operand has no steps, and records no facts
	w.stmts.branch(evaluated, skipped)
}

func (w *exprWalker) typeAssertion(e *ast.TypeAssertExpr) Value {
	v := w.walk(e.X)
	if e.Type != nil && w.libs.isTx(w.typeOf(e.Type)) { // ctx.Value(key).(*sql.Tx)
		v.Tx = true
	}
	return v
}

// index walks an element x[i], or an instantiation f[T]. The first part of an element is its container.
// A map of functions or channels also keeps the key, so that the linker can resolve handlers[topic].
func (w *exprWalker) index(e *ast.IndexExpr) Value {
	container := w.walk(e.X)
	if w.isType(e.Index) {
		return container
	}
	key := w.walk(e.Index)
	m, isMap := underlying(w.typeOf(e.X)).(*types.Map)
	switch {
	case !isMap: // rows[i]
		return Value{Kind: Local, Text: valueflow.Element + w.place(e), Parts: []Value{container.bounded()}}
	case holdsFuncOrChan(m.Elem()): // handlers[topic]
		return Value{Kind: Local, Text: valueflow.Lookup, Parts: []Value{container.bounded(), key.bounded()}}
	}
	return Value{Kind: Local, Text: w.place(e), Parts: []Value{container.bounded()}}
}

// selector walks x.y: a field, a method, or a member of a package.
func (w *exprWalker) selector(e *ast.SelectorExpr) Value {
	sel := w.info().Selections[e]
	if sel == nil {
		return w.qualifiedIdent(e)
	}
	base := w.walk(e.X)
	if sel.Kind() == types.FieldVal {
		return w.field(sel, base)
	}
	return w.methodValue(e, sel, base)
}

// qualifiedIdent walks pkg.Name. It also handles x.y if the type of x could not be loaded.
func (w *exprWalker) qualifiedIdent(e *ast.SelectorExpr) Value {
	obj := w.info().Uses[e.Sel]
	if variable, ok := obj.(*types.Var); ok {
		return Value{Kind: Global, Text: qualified(variable), Tx: w.libs.isTx(variable.Type())}
	}
	selectsFromUntypedValue := obj == nil && w.packageOf(e.X) == nil
	if selectsFromUntypedValue {
		return w.walk(e.X)
	}
	return w.ident(e.Sel)
}

// field returns the value of base.f. Only one level of bases is kept: the Base of a.b.c is a.b, which has no Base.
// A field of a computed value has the origin of that value.
func (w *exprWalker) field(sel *types.Selection, base Value) Value {
	if base.isComputed() {
		return base
	}
	base.Base = nil
	return Value{Kind: Field, Text: fieldName(sel), Tx: w.libs.isTx(sel.Type()), Type: w.ownType(sel.Type()), Base: &base}
}

// methodValue returns the value of x.M or T.M, where the method is not called.
func (w *exprWalker) methodValue(e *ast.SelectorExpr, sel *types.Selection, recv Value) Value {
	method := sel.Obj().(*types.Func)
	recvType := selectedType(sel)
	if isInterface(recvType) {
		iface := w.table.interfaceRef(recvType)
		return Value{Kind: FuncRef, Text: signature(method), Iface: &iface}
	}
	method = method.Origin()
	if sel.Kind() == types.MethodVal {
		w.declareFuncValue(method, recvType, e.Sel)
		w.paved.methodValue(e, method, recv)
	}
	return Value{Kind: FuncRef, Text: method.FullName()}
}

// declareFuncValue handles a library function that is used as a value, as in send := nc.Publish. If the
// catalogue says that the function publishes, sends or changes remote state, declareFuncValue adds a stub
// summary with those effects. Package link then resolves a call of the value to the stub.
func (w *exprWalker) declareFuncValue(f *types.Func, recvType types.Type, use *ast.Ident) {
	if w.isOwn(f) {
		return
	}
	entry, ok := w.libs.lookup(f, recvType)
	sends := entry.Has(catalog.Publish) || entry.Has(catalog.Mutate) || entry.Has(catalog.Send)
	if !ok || !sends {
		return
	}
	key := w.table.addLibraryFunc(f, entry)
	if mayMoveMoney := entry.Notes[note.Payment] != ""; mayMoveMoney {
		w.body.addNoteSite(w.position(use.Pos()), note.PaymentValue, key)
	}
}
