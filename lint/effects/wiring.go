package effects

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
)

// A wirer writes down the wiring of one declaration.
type wirer struct {
	wiringInput
	results  *types.Tuple      // of the innermost function
	elements map[string]string // by the text x[i]: the variable of a loop over all of x
	failed   bool              // the statement runs only after an error
}

func newWirer(input wiringInput) *wirer {
	return &wirer{wiringInput: input, elements: map[string]string{}}
}

// A wiringInput is the result of the walk of a declaration, as far as a wirer needs it.
type wiringInput struct {
	*source
	libs     *libraries
	shapes   *shapeCache
	errors   *errorTracker           // in its state at the end of the declaration
	literals map[*ast.FuncLit]string // the keys of function literals
	fn       *Func
	sig      *types.Signature
}

func node(op wiring.Op, name string, kids ...wiring.Node) wiring.Node {
	return wiring.Node{Op: op, Name: name, Kids: kids}
}

// variable names a local variable within its declaration.
func (w *wirer) variable(obj types.Object) string {
	return strconv.Itoa(w.pkg.Fset.PositionFor(obj.Pos(), false).Offset)
}

// wire records the wiring of a declaration, unless it has a goto.
func (w *wirer) wire(decl *ast.FuncDecl) {
	routes, followed := isPredicate(w.sig), true
	ast.Inspect(decl, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BranchStmt:
			followed = followed && n.Tok != token.GOTO
		case *ast.Ident:
			routes = routes || w.shapes.isWired(w.typeOf(n), 2)
		}
		return true
	})
	if followed {
		w.fn.Routes = routes
		w.fn.Wiring = w.function(w.fn.Key, w.sig, decl.Body).Encode()
	}
}

// function puts the receiver first among the parameters. The name of a variadic one ends with dots.
func (w *wirer) function(key string, sig *types.Signature, body *ast.BlockStmt) wiring.Node {
	defer func(outer *types.Tuple, failed bool) { w.results, w.failed = outer, failed }(w.results, w.failed)
	w.results, w.failed = sig.Results(), false
	f, params := node(wiring.Literal, key), slices.Collect(sig.Params().Variables())
	if sig.Recv() != nil {
		params = slices.Insert(params, 0, sig.Recv())
	}
	for _, p := range params {
		if f.Names = append(f.Names, w.variable(p)); isStruct(p.Type()) {
			f.Kids = append(f.Kids, node(wiring.Define, w.variable(p), node(wiring.Copy, "", node(wiring.Var, w.variable(p)))))
		}
	}
	if sig.Variadic() {
		f.Names[len(f.Names)-1] += "..."
	}
	for result := range sig.Results().Variables() {
		if result.Name() != "" {
			f.Kids = append(f.Kids, node(wiring.Define, w.variable(result), w.zero(result.Type())))
		}
	}
	f.Kids = append(f.Kids, w.statement(body))
	return f
}

func isStruct(t types.Type) bool {
	_, ok := underlying(t).(*types.Struct)
	return ok
}

func (w *wirer) zero(t types.Type) wiring.Node {
	if isStruct(t) {
		return node(wiring.Struct, w.ownType(t))
	}
	return node(wiring.Nil, "")
}

// values returns expressions whose values are assigned or passed on.
func (w *wirer) values(list ...ast.Expr) (nodes []wiring.Node) {
	for _, e := range list {
		n := w.value(e)
		if n.Op != wiring.Struct && n.Op != wiring.Call && isStruct(w.typeOf(e)) {
			n = wiring.Node{Op: wiring.Copy, Shape: n.Shape, Kids: []wiring.Node{n}}
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (w *wirer) value(e ast.Expr) wiring.Node {
	n, t := w.operation(ast.Unparen(e)), w.typeOf(e)
	if tuple, ok := t.(*types.Tuple); ok && tuple.Len() > 0 {
		t = tuple.At(0).Type()
	}
	if n.Sort != wiring.Driver {
		n.Sort = w.sort(t)
	}
	if n.Shape = w.shapes.shape(t); w.makesError(ast.Unparen(e)) {
		return node(wiring.Error, "", n)
	}
	return n
}

func (w *wirer) operation(e ast.Expr) wiring.Node {
	switch tv := w.info().Types[e]; {
	case tv.Value != nil && tv.Value.Kind() == constant.String:
		text := constant.StringVal(tv.Value)
		return w.constant(text[:min(len(text), 64)], tv.Type)
	case tv.IsNil():
		return node(wiring.Nil, "")
	case tv.Value != nil:
		return w.constant(tv.Value.String(), tv.Type)
	case tv.IsType():
		return wiring.Node{}
	case w.isMethod(e):
		return node(wiring.Verb, "")
	}
	switch e := e.(type) {
	case *ast.Ident:
		return w.name(e)
	case *ast.SelectorExpr:
		return w.selection(e)
	case *ast.CallExpr:
		return w.invocation(e)
	case *ast.CompositeLit:
		return w.construction(e)
	case *ast.KeyValueExpr:
		return node(wiring.Opaque, wiring.Foreign, w.value(e.Key), w.value(e.Value))
	case *ast.FuncLit:
		if sig, ok := w.typeOf(e).(*types.Signature); ok {
			return w.function(w.literals[e], sig, e.Body)
		}
	case *ast.TypeAssertExpr:
		return w.value(e.X)
	case *ast.StarExpr:
		if isStruct(w.typeOf(e)) {
			return w.value(e.X)
		}
	case *ast.UnaryExpr:
		if e.Op == token.AND && isStruct(w.typeOf(e.X)) {
			return w.value(e.X)
		} else if e.Op == token.AND {
			return node(wiring.Address, "", w.value(e.X))
		} else if e.Op == token.NOT {
			return node(wiring.Operator, "!", w.value(e.X))
		}
	case *ast.BinaryExpr:
		return w.binary(w.value(e.X), e.Op, e.Y)
	case *ast.IndexExpr:
		if name, ok := w.elements[types.ExprString(e)]; ok {
			return node(wiring.Var, name)
		} else if w.info().Types[e.Index].IsType() {
			return w.value(e.X)
		}
		return node(wiring.Opaque, "", w.value(e.X), w.value(e.Index))
	}
	return w.opaque(e)
}

// opaque stands for a construct without a node of its own.
func (w *wirer) opaque(of ast.Node) (n wiring.Node) {
	ast.Inspect(of, func(inner ast.Node) bool {
		e, ok := inner.(ast.Expr)
		if ok && inner != of {
			n.Kids = append(n.Kids, w.value(e))
		}
		return !ok || inner == of
	})
	return n
}

func (w *wirer) name(id *ast.Ident) wiring.Node {
	switch obj := w.object(id).(type) {
	case *types.Func:
		return w.driver(obj, node(wiring.Func, obj.Origin().FullName()))
	case *types.Var:
		if isGlobal(obj) {
			return node(wiring.Global, qualified(obj))
		}
		return node(wiring.Var, w.variable(obj))
	}
	return wiring.Node{}
}

// selection spells out the embedded fields of the repository's types.
func (w *wirer) selection(e *ast.SelectorExpr) wiring.Node {
	sel := w.info().Selections[e]
	switch {
	case w.packageOf(e.X) != nil:
		return w.name(e.Sel)
	case sel == nil:
		return node(wiring.Method, e.Sel.Name, w.value(e.X))
	case sel.Kind() == types.MethodExpr:
		return node(wiring.Opaque, "", w.name(e.Sel))
	}
	base, t := w.value(e.X), sel.Recv()
	for _, i := range sel.Index()[:len(sel.Index())-1] {
		if n := named(t); n != nil && isStruct(n) && w.ownType(t) != "" {
			base = node(wiring.Field, n.Underlying().(*types.Struct).Field(i).Name(), base)
			base.Sort = w.sort(structField(t, i))
		}
		t = structField(t, i)
	}
	switch f, ok := sel.Obj().(*types.Func); {
	case !ok:
		return node(wiring.Field, e.Sel.Name, base)
	case isInterface(t):
		return w.driver(f, node(wiring.Method, e.Sel.Name, base))
	default:
		return w.driver(f, node(wiring.Func, f.Origin().FullName(), base))
	}
}

func (w *wirer) construction(e *ast.CompositeLit) wiring.Node {
	t := w.typeOf(e)
	if _, ok := underlying(t).(*types.Slice); ok {
		return node(wiring.List, "", w.values(e.Elts...)...)
	}
	fields, ok := underlying(t).(*types.Struct)
	if !ok || w.ownType(t) == "" {
		n := w.opaque(e)
		if ok {
			n.Name = wiring.Foreign
		}
		if owner := named(t); owner != nil && strings.HasPrefix(pkgPath(owner.Obj()), note.LibraryPackage) { // pavedroad sends a router only requests whose key it has read
			n.Kids = slices.DeleteFunc(n.Kids, func(kid wiring.Node) bool {
				return slices.ContainsFunc(kid.Kids, func(v wiring.Node) bool { return v.Shape == wiring.Router })
			})
		}
		return n
	}
	n := node(wiring.Struct, w.ownType(t))
	for i, element := range e.Elts {
		if kv, ok := element.(*ast.KeyValueExpr); ok {
			n.Kids = append(n.Kids, node(wiring.Field, nameOf(kv.Key), w.values(kv.Value)...))
		} else if i < fields.NumFields() {
			n.Kids = append(n.Kids, node(wiring.Field, fields.Field(i).Name(), w.values(element)...))
		}
	}
	return n
}

func (w *wirer) invocation(call *ast.CallExpr) wiring.Node {
	args := w.values(call.Args...)
	if call.Ellipsis.IsValid() {
		last := len(args) - 1
		args[last] = wiring.Node{Op: wiring.Spread, Shape: w.shapes.shape(elem(w.typeOf(call.Args[last]))), Kids: []wiring.Node{args[last]}}
	}
	if w.info().Types[call.Fun].IsType() && len(args) == 1 {
		if t := w.typeOf(call.Fun); w.ownType(t) != "" && !isInterface(t) {
			return node(wiring.Convert, w.ownType(t), args...)
		}
		return args[0]
	}
	n, onRequest := wiring.Node{Op: wiring.Call, Pos: w.position(call.Pos())}, false
	if selector, ok := uninstantiated(call.Fun).(*ast.SelectorExpr); ok {
		if _, isVar := w.callee(call).(*types.Var); !isVar {
			n.Pos, onRequest = w.position(selector.Sel.Pos()), isRequest(w.typeOf(selector.X))
		}
	}
	_, builtin := w.callee(call).(*types.Builtin)
	switch name := nameOf(call.Fun); {
	case w.neverReturns(call):
		return node(wiring.Block, "", node(wiring.Opaque, "", args...), node(wiring.Stop, ""))
	case onRequest && strings.HasPrefix(name, "Abort"):
		return node(wiring.Block, "", node(wiring.Opaque, "", args...), node(wiring.Stop, wiring.Abort))
	case onRequest && name == "Next":
		return node(wiring.Next, "")
	case builtin && name == "append" && len(args) > 0:
		args[0] = node(wiring.Spread, "", args[0])
		return node(wiring.List, "", args...)
	case builtin && name == "new" && len(args) == 1 && w.info().Types[call.Args[0]].IsType() && w.ownType(w.typeOf(call)) != "":
		return node(wiring.Struct, w.ownType(w.typeOf(call)))
	case builtin && name == "len":
		return node(wiring.Operator, wiring.Length, args...)
	case builtin:
		return node(wiring.Opaque, "", args...)
	case (takesAllHeaders(name) || slices.ContainsFunc(call.Args, w.isHeaderBinding)) && slices.ContainsFunc(call.Args, w.hasKeyHeader):
		i := slices.IndexFunc(call.Args, w.hasKeyHeader)
		field, tag := w.keyHeader(call.Args[i])
		return wiring.Node{Op: wiring.ReadKey, Name: field, Kids: args[i : i+1], Required: strings.Contains(tag, `binding:"required`)}
	}
	if i := statusParameter(w.typeOf(call.Fun)); i >= 0 && i < len(args) {
		n.Names = []string{strconv.Itoa(i)}
	}
	n.Kids = append([]wiring.Node{w.value(call.Fun)}, args...)
	return n
}

// statusParameter returns the index of a function's int parameter that is named for an HTTP status, or -1.
func statusParameter(t types.Type) int {
	sig, ok := underlying(t).(*types.Signature)
	for i := 0; ok && i < sig.Params().Len(); i++ {
		p := sig.Params().At(i)
		if name := strings.ToLower(p.Name()); p.Type() == types.Typ[types.Int] && (strings.HasSuffix(name, "code") || strings.HasSuffix(name, "status")) {
			return i
		}
	}
	return -1
}
