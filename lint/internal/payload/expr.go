package payload

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"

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
		w.uses[w.Info.Uses[e]]++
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
		if name, ok := e.X.(*ast.Ident); ok {
			w.uses[w.Info.Uses[name]]-- // only one field is used
		}
		return w.read(e, w.fieldName(s.Obj()), w.expr(e.X))
	case *ast.UnaryExpr:
		if value := w.expr(e.X); e.Op == token.AND {
			if _, literal := e.X.(*ast.CompositeLit); !literal {
				w.forget(e)
			}
			return value
		}
	case *ast.BinaryExpr:
		x, y := w.use(e.X, spent), w.use(e.Y, spent)
		if t := w.Info.TypeOf(e); e.Op == token.ADD && t != nil && t.Underlying() == types.Typ[types.String] {
			return w.add(opConcat, "", 0, x, y)
		}
	case *ast.IndexExpr:
		if isEnvelopes(w.Info.TypeOf(e.X)) {
			w.expr(e.Index)
			return w.read(e, itemField+types.ExprString(e.Index), w.expr(e.X))
		}
		w.use(e.X, spent)
		w.expr(e.Index)
	case *ast.SliceExpr:
		if !isBytes(w.Info.TypeOf(e.X)) || e.High != nil {
			w.children(e)
			break
		}
		w.stmt(e.Low)
		return w.expr(e.X) // without a prefix, such as a schema's id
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

// isEnvelopes reports whether a type is that of the events of a batch handler.
func isEnvelopes(t types.Type) bool {
	list, ok := types.Unalias(t).(*types.Slice)
	return ok && typeKey(deref(list.Elem())) == envelopeType
}

// read returns the term of a field, and notes it if it holds an event's bytes.
func (w *walker) read(at ast.Node, name string, holder int) int {
	if holder == unknown {
		holder = w.add(opUnknown, "", 0)
	}
	field := w.add(opField, name, 0, holder)
	if name == payloadField || name == bodyField {
		w.out.Reads = append(w.out.Reads, w.site(at, field))
	}
	return field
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

func (w *walker) fieldName(f types.Object) string {
	if w.isBody(f) {
		return bodyField
	}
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
		return w.add(opList, "", 0, w.useAll(e.Elts, lost)...)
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
			name, held := w.fieldName(field), w.to(field.Type(), item)
			if value = w.add(opWith, name, 0, value, held); name == bodyField {
				w.meets(item, use{Term: held, Fate: spent})
			}
		}
	}
	if typeKey(t) == envelopeType && value != zero {
		w.fill(e, nil, value)
	} else if w.sets(value, bodyField) {
		w.built(e, value)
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
