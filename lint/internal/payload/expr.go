package payload

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// to returns the term of an expression that is assigned to a type. An interface keeps the expression's type.
func (w *walker) to(target types.Type, e ast.Expr) int {
	value, t := w.expr(e), w.Info.TypeOf(e)
	if tuple, ok := t.(*types.Tuple); ok && tuple.Len() > 0 {
		t = tuple.At(0).Type()
	}
	if target == nil || t == nil || !types.IsInterface(target) || w.Info.Types[e].IsNil() {
		return value
	}
	return w.box(t, value)
}

func (w *walker) box(t types.Type, value int) int {
	if p, ok := deref(t).(*types.TypeParam); ok {
		return w.values[p.Obj()]
	}
	if types.IsInterface(t) {
		return value
	}
	return w.add(opBox, typeKey(deref(t)), w.shape(t), value)
}

func (w *walker) expr(e ast.Expr) int {
	switch tv := w.Info.Types[e]; {
	case tv.IsNil():
		return zero
	case tv.IsType():
		return unknown
	case tv.Value != nil && tv.Value.Kind() == constant.String:
		return w.add(opConst, constant.StringVal(tv.Value), 0)
	case tv.Value != nil:
		return w.add(opConst, tv.Value.String(), 0)
	}
	if f := w.callee(e); f != nil {
		return w.escape(e, w.funcTerm(e, f))
	}
	switch e := e.(type) {
	case *ast.Ident:
		return w.variable(w.Info.Uses[e])
	case *ast.ParenExpr:
		return w.expr(e.X)
	case *ast.StarExpr:
		return w.expr(e.X)
	case *ast.SelectorExpr:
		s := w.Info.Selections[e]
		if s == nil {
			return w.variable(w.Info.Uses[e.Sel])
		}
		field := w.add(opField, fieldName(s.Obj()), 0, w.expr(e.X))
		if fieldName(s.Obj()) == payloadField {
			w.out.Reads = append(w.out.Reads, w.site(e, field))
		}
		return field
	case *ast.UnaryExpr:
		if value := w.expr(e.X); e.Op == token.AND {
			if _, literal := e.X.(*ast.CompositeLit); !literal {
				w.forget(e)
			}
			return value
		}
	case *ast.BinaryExpr:
		x, y := w.expr(e.X), w.expr(e.Y)
		if t := w.Info.TypeOf(e); e.Op == token.ADD && t != nil && t.Underlying() == types.Typ[types.String] {
			return w.add(opConcat, "", 0, x, y)
		}
	case *ast.CompositeLit:
		return w.literal(e)
	case *ast.FuncLit:
		key := fmt.Sprint(w.position(e.Pos()))
		w.forget(e)
		if sig, ok := w.Info.TypeOf(e).(*types.Signature); ok {
			w.function(key, sig, e.Body)
		}
		return w.escape(e, w.add(opFunc, key, 0))
	case *ast.CallExpr:
		return w.call(e)
	default:
		w.children(e)
	}
	return unknown
}

// escape notes a function that is used as a value.
func (w *walker) escape(at ast.Node, f int) int {
	w.out.Funcs = append(w.out.Funcs, w.site(at, f))
	return f
}

func (w *walker) variable(v types.Object) int {
	if key := globalKey(v); key != "" {
		return w.add(opGlobal, key, 0)
	}
	if w.values[v] == unknown {
		if v == nil {
			return w.add(opUnknown, "", 0)
		}
		w.values[v] = w.add(opUnknown, "", 0)
	}
	return w.values[v]
}

func globalKey(v types.Object) string {
	if v == nil || v.Pkg() == nil || v.Parent() != v.Pkg().Scope() {
		return ""
	}
	return v.Pkg().Path() + "." + v.Name()
}

func fieldName(f types.Object) string {
	if f.Pkg() != nil && f.Pkg().Path() == note.EnvelopePackage {
		if t := f.Pkg().Scope().Lookup("Envelope"); t != nil {
			if own, _, _ := types.LookupFieldOrMethod(t.Type(), true, f.Pkg(), f.Name()); own == f {
				return "Envelope." + f.Name()
			}
		}
	}
	return f.Name()
}

func (w *walker) literal(e *ast.CompositeLit) int {
	t := deref(cmp.Or[types.Type](w.Info.TypeOf(e), types.Typ[types.Invalid]))
	fields, ok := t.Underlying().(*types.Struct)
	if !ok {
		var items []int
		for _, item := range e.Elts {
			items = append(items, w.expr(item))
		}
		return w.add(opList, "", 0, items...)
	}
	value := zero
	for i, item := range e.Elts {
		var field types.Object
		if pair, ok := item.(*ast.KeyValueExpr); ok {
			field, _ = w.place(pair.Key)
			item = pair.Value
		} else if i < fields.NumFields() {
			field = fields.Field(i)
		}
		if field != nil {
			value = w.add(opWith, fieldName(field), 0, value, w.to(field.Type(), item))
		}
	}
	if typeKey(t) == envelopeType && value != zero {
		w.fill(e, nil, value)
	}
	return value
}

// nameOf returns the identifier that an expression names a function by, and the selection of a method.
func (w *walker) nameOf(e ast.Expr) (*ast.Ident, *ast.SelectorExpr) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e, nil
	case *ast.SelectorExpr:
		return e.Sel, e
	case *ast.IndexExpr:
		return w.nameOf(e.X)
	case *ast.IndexListExpr:
		return w.nameOf(e.X)
	}
	return nil, nil
}

// callee returns the function or method that an expression names, or nil.
func (w *walker) callee(e ast.Expr) *types.Func {
	name, selector := w.nameOf(e)
	if s := w.Info.Selections[selector]; s != nil && s.Kind() == types.MethodExpr {
		return nil
	}
	f, _ := w.Info.Uses[name].(*types.Func)
	return f
}

// receiver returns the term of what a method is selected from.
func (w *walker) receiver(e ast.Expr, f *types.Func) int {
	_, selector := w.nameOf(e)
	if f.Signature().Recv() == nil || selector == nil {
		return unknown
	}
	return w.to(f.Signature().Recv().Type(), selector.X)
}

func (w *walker) funcTerm(e ast.Expr, f *types.Func) int {
	name, _ := w.nameOf(e)
	bound, typeArgs := []int{w.receiver(e, f)}, w.Info.Instances[name].TypeArgs
	if recv := f.Signature().Recv(); recv != nil {
		if types.IsInterface(recv.Type()) {
			return w.add(opMethod, methodKey(f), 0, bound...)
		}
		if named, ok := deref(recv.Type()).(*types.Named); ok {
			typeArgs = named.TypeArgs()
		}
	}
	for t := range typeArgs.Types() {
		bound = append(bound, w.box(t, unknown))
	}
	return w.add(opFunc, funcKey(f), 0, bound...)
}

func (w *walker) call(e *ast.CallExpr) int {
	t := w.Info.TypeOf(e.Fun)
	if w.Info.Types[e.Fun].IsType() && len(e.Args) == 1 {
		return w.to(t, e.Args[0])
	}
	f := w.callee(e.Fun)
	sig, _ := cmp.Or[types.Type](t, types.Typ[types.Invalid]).Underlying().(*types.Signature)
	switch {
	case sig == nil || w.Info.Types[e.Fun].IsBuiltin():
		w.stmt(e.Fun)
		w.passed(e.Args)
		return unknown
	case f != nil && f.Pkg() != nil && !w.Own(f.Pkg().Path()) && !strings.Contains(f.Pkg().Path(), "."):
		return w.library(e, f)
	}
	var args []int
	if f != nil {
		args = []int{w.funcTerm(e.Fun, f)}
	} else {
		args = []int{w.expr(e.Fun)}
	}
	for i, arg := range e.Args {
		if sig.Variadic() && i == sig.Params().Len()-1 && !e.Ellipsis.IsValid() {
			args = append(args, w.add(opList, "", 0, w.passed(e.Args[i:])...))
			break
		}
		if i < sig.Params().Len() {
			args = append(args, w.to(sig.Params().At(i).Type(), arg))
		}
	}
	if n := len(args); f != nil && f.Pkg() != nil && !w.Own(f.Pkg().Path()) && n > 2 && decodes(sig) {
		w.decode(e, args[n-2], args[n-1], true)
	}
	call := w.add(opCall, "", 0, args...)
	w.out.Calls = append(w.out.Calls, w.site(e, call))
	return call
}

// decodes reports whether a function ends like Unmarshal: with bytes and an interface, and an error as its result.
func decodes(sig *types.Signature) bool {
	n := sig.Params().Len()
	if n < 2 || sig.Results().Len() != 1 {
		return false
	}
	data, ok := sig.Params().At(n - 2).Type().Underlying().(*types.Slice)
	return ok && isByte(data.Elem()) && types.IsInterface(sig.Params().At(n-1).Type())
}

// library returns the term of a call of the standard library.
func (w *walker) library(e *ast.CallExpr, f *types.Func) int {
	recv, n := w.receiver(e.Fun, f), len(e.Args)
	if n == 0 {
		return unknown
	}
	param := func(i int) int { return w.to(types.Universe.Lookup("any").Type(), e.Args[i]) }
	switch key := funcKey(f); {
	case key == "encoding/json.Marshal", key == "encoding/json.MarshalIndent":
		return w.add(opJSON, "", 0, param(0))
	case key == "encoding/json.NewDecoder", key == "bytes.NewReader", key == "bytes.NewBuffer", key == "bytes.Clone", key == "strings.NewReader":
		return w.expr(e.Args[0])
	case key == "encoding/json.Decoder.Decode":
		w.decode(e, recv, param(0), false)
	case n == 2 && decodes(f.Signature()):
		w.decode(e, w.expr(e.Args[0]), param(1), key != "encoding/json.Unmarshal")
	default:
		w.passed(e.Args)
	}
	return unknown
}

// passed returns the terms of arguments that are only measured, logged or stored: those of
// the standard library, and variadic ones. A payload among them is not decoded.
func (w *walker) passed(args []ast.Expr) (terms []int) {
	for _, arg := range args {
		before, term := len(w.out.Reads), w.expr(arg)
		if terms = append(terms, term); len(w.out.Reads) == before+1 && w.out.Reads[before].Term == term {
			w.out.Reads = slices.Delete(w.out.Reads, before, before+1)
		}
	}
	return terms
}

func (w *walker) decode(at ast.Node, data, target int, foreign bool) {
	s := w.site(at, data)
	s.Target, s.Foreign = target, foreign
	w.out.Decodes = append(w.out.Decodes, s)
}
