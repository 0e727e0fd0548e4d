package effects

import (
	"cmp"
	"go/ast"
	"go/types"

	"github.com/evctl/evctl"
)

// A callWalker walks calls, and adds their call sites.
type callWalker struct{ *walker }

// A staticCall is a call that names a declared function, method or interface method, unlike a call of a
// function value. The fields recv and args hold the abstract values of its operands.
type staticCall struct {
	syntax   *ast.CallExpr
	callee   *types.Func
	recvType types.Type // the type that has the method; nil for a function
	recv     Value
	args     []Value
}

// walk walks the function operand, the arguments, and then the call itself.
func (w callWalker) walk(call *ast.CallExpr) Value {
	if w.isType(call.Fun) {
		return w.conversion(call)
	}
	if lit, ok := ast.Unparen(call.Fun).(*ast.FuncLit); ok {
		w.inline(lit, call)
		return Value{}
	}
	switch callee := w.callee(call).(type) {
	case *types.Builtin:
		return w.builtin(callee.Name(), call)
	case *types.Func:
		return w.declaredCall(callee, call)
	}
	return w.valueCall(call)
}

// conversion walks T(x).
func (w callWalker) conversion(call *ast.CallExpr) Value {
	if len(call.Args) != 1 {
		return Value{}
	}
	v := w.exprs.walk(call.Args[0])
	target := w.typeOf(call.Fun)
	w.flows.intoType(target, call.Args[0], v)
	namedType := named(target)
	convertsFunc := v.Kind == FuncRef && namedType != nil && !isInterface(target) // http.HandlerFunc(f)
	if convertsFunc {
		w.flows.add(Flow{Into: Ref{Name: qualified(namedType.Obj())}, Func: v.Text})
	}
	return v
}

// inline walks func(…) {…}(…) as part of the current function.
func (w callWalker) inline(lit *ast.FuncLit, call *ast.CallExpr) {
	args := w.arguments(call)
	var params []*ast.Ident
	for _, field := range lit.Type.Params.List {
		params = append(params, field.Names...)
	}
	for i, param := range atMost(len(args), params) {
		w.vars.set(w.info().Defs[param], args[i])
	}
	w.stmts.inlinedBody(lit)
}

// valueCall walks a call of a function value, or of a function whose package could not be loaded.
func (w callWalker) valueCall(call *ast.CallExpr) Value {
	called := w.exprs.walk(call.Fun)
	args := w.arguments(call)
	if site, ok := w.libs.untypedSite(call, called, args); ok {
		return w.addCallSite(site, call)
	}
	isResolvable := called.Kind != Unknown && called.Kind != Const
	if !isResolvable { // the linker could find no callee, so the call gets no site
		return Value{Parts: knownParts(args...)}
	}
	site := siteCalling(called, w.position(call.Pos()))
	site.Args = args
	return w.addCallSite(site, call)
}

// siteCalling returns a site that calls a function value.
func siteCalling(f Value, pos evctl.Position) Site {
	switch {
	case f.Kind != FuncRef:
		return Site{Pos: pos, Called: f}
	case f.isInterfaceMethod():
		return Site{Pos: pos, Iface: f.Iface, Method: f.Text}
	}
	return Site{Pos: pos, Func: f.Text}
}

// declaredCall walks a call of a declared function, method or interface method.
func (w callWalker) declaredCall(callee *types.Func, call *ast.CallExpr) Value {
	c := staticCall{syntax: call, callee: callee}
	c.recv, c.recvType = w.receiver(call)
	c.args = w.arguments(call)
	if v, ok := w.evaluatePure(c); ok {
		return v
	}
	w.nameGenericModels(c)
	site, ok := w.siteOf(c)
	if !ok {
		w.noteBuiltStatement(c)
		return w.foreign.call(c)
	}
	if w.paved.isDeadRun(site.Notes, call) {
		return Value{}
	}
	site.Pos = w.position(calleePos(call))
	site.TypeArgs = w.typeArguments(c)
	noteRouteMethods(w.source, &site, call)
	noteCaptures(w.walker, &site, call)
	return w.addCallSite(site, call)
}

// receiver walks the x of x.M(…). It returns the value of x, and the type that has the method.
func (w callWalker) receiver(call *ast.CallExpr) (Value, types.Type) {
	selector, _ := uninstantiated(call.Fun).(*ast.SelectorExpr)
	sel := w.info().Selections[selector]
	if sel == nil { // f(…) or pkg.F(…)
		return Value{}, nil
	}
	var recv Value
	if sel.Kind() == types.MethodVal { // unlike T.M(x), whose receiver is among the arguments
		recv = w.exprs.walk(selector.X)
		recv.Type = cmp.Or(recv.Type, w.ownType(sel.Recv()))
	}
	return recv, selectedType(sel)
}

// arguments walks the arguments, and records their implicit conversions to the parameter types.
func (w callWalker) arguments(call *ast.CallExpr) []Value {
	sig, hasSignature := w.typeOf(call.Fun).(*types.Signature)
	var args []Value
	for i, arg := range call.Args {
		v := w.exprs.walk(arg)
		v.Type = cmp.Or(v.Type, w.ownType(w.typeOf(arg)))
		if hasSignature {
			v = w.passArgument(sig, call, i, v)
		}
		args = append(args, v)
	}
	return args
}

// passArgument records the conversion of argument i, which has the value v, to its parameter's type.
// It returns v, with its concrete type if the parameter is an interface.
func (w callWalker) passArgument(sig *types.Signature, call *ast.CallExpr, i int, v Value) Value {
	arg := call.Args[i]
	if tuple, ok := w.typeOf(arg).(*types.Tuple); ok { // f(g())
		w.flows.convertTuple(sig.Params(), tuple)
		return v
	}
	param := paramType(sig, call, i)
	w.flows.intoType(param, arg, v)
	return w.flows.withDynamicType(param, arg, v)
}

// paramType returns the type to which argument i of a call is assigned, or nil.
func paramType(sig *types.Signature, call *ast.CallExpr, i int) types.Type {
	last := sig.Params().Len() - 1
	switch {
	case sig.Variadic() && i >= last:
		slice := sig.Params().At(last).Type()
		if call.Ellipsis.IsValid() {
			return slice
		}
		return elem(slice)
	case i <= last:
		return sig.Params().At(i).Type()
	}
	return nil
}

// addCallSite adds the site of a call, and records the functions and channels that flow through the call. It
// returns the abstract value of the call's first result.
func (w callWalker) addCallSite(site Site, call *ast.CallExpr) Value {
	index := w.body.addSite(site)
	w.flows.throughCall(index, call)
	w.errors.callSites[call] = index
	t := firstResult(w.typeOf(call))
	return Value{Kind: Result, Index: index, Tx: w.libs.isTx(t), Type: w.ownType(t)}
}

// noteDroppedError marks a call whose error is discarded. The discarded expression e has the value v.
func (w callWalker) noteDroppedError(e ast.Expr, v Value) {
	if v.isLocalResult() && returnsError(w.typeOf(e)) {
		w.body.site(v.Index).Dropped = true
	}
}
