package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// keyField is the name under which a library's setter puts a key.
const keyField = "IdempotencyKey"

func (b *builder) assignAll(lhs, rhs []ast.Expr, op token.Token) {
	values := b.values(rhs, len(lhs))
	for i, e := range lhs {
		if op != token.ASSIGN && op != token.DEFINE {
			values[i] = b.operation(op, e, b.value(e), values[i])
		}
		values[i] = b.convert(values[i], b.typeOf(rhs, i), b.Info.TypeOf(e))
		switch e := e.(type) {
		case *ast.Ident:
			delete(b.aliases, b.object(e))
			delete(b.elements, b.object(e))
		case *ast.SelectorExpr:
			if v, ok := b.object(e).(*types.Var); ok && v.Embedded() && b.holdsOf(v.Type()) == Carrier { // the old key is lost
				b.update(e.X, b.add(Node{Op: Part, Text: keyField, In: []int{0}}))
			}
		}
		b.assign(e, values[i])
		if v := b.newReference(e); v != nil && i < len(rhs) {
			b.aliases[v], b.sources[v] = b.referent(rhs[i]), rhs[i]
			from := rhs[i]
			if address, ok := from.(*ast.UnaryExpr); ok {
				from = address.X
			}
			if index, ok := from.(*ast.IndexExpr); ok {
				b.elements[v] = b.referent(index.X)
			}
		}
	}
}

// newReference returns the variable that an expression declares, if it refers to another value.
func (b *builder) newReference(e ast.Expr) types.Object {
	id, _ := e.(*ast.Ident)
	if v := b.Info.Defs[id]; v != nil && isReference(v.Type()) {
		return v
	}
	return nil
}

// referent returns the variable or field that an expression refers to, or nil.
func (b *builder) referent(e ast.Expr) ast.Expr {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		if _, ok := b.vars[b.object(e)]; ok {
			return e
		}
	case *ast.SelectorExpr:
		if x := b.referent(e.X); x != nil && x == e.X {
			return e
		}
	case *ast.UnaryExpr:
		if e.Op == token.AND {
			return b.referent(e.X)
		}
	case *ast.SliceExpr:
		return b.referent(e.X)
	case *ast.TypeAssertExpr:
		return b.referent(e.X)
	case *ast.CallExpr:
		if len(e.Args) == 1 && isWriter(paramType(b.Info.TypeOf(e.Fun), 0)) { // json.NewEncoder(&body)
			return b.referent(e.Args[0])
		}
		if method, ok := e.Fun.(*ast.SelectorExpr); ok && b.exposes(e) {
			return b.referent(method.X)
		}
	}
	return nil
}

// exposes reports whether a call returns the part of its receiver that takes a key: p.GetParams(), r.Header().
func (b *builder) exposes(e *ast.CallExpr) bool {
	f, ok := b.object(e.Fun).(*types.Func)
	if !ok || f.Pkg() == nil || b.Own(f.Pkg().Path()) && !isAbstract(f) || len(e.Args) > 0 || isMessage(f) {
		return false
	}
	t := b.Info.TypeOf(e)
	return (strings.HasPrefix(f.Name(), "Get") && strings.HasSuffix(f.Name(), "Params") || f.Name() == "Header") && isReference(t) && b.holdsOf(t) == Carrier
}

// isAbstract reports whether a function is the method of an interface.
func isAbstract(f *types.Func) bool {
	return f != nil && f.Signature().Recv() != nil && types.IsInterface(f.Signature().Recv().Type())
}

// assign gives a variable, or a part of one, a new value.
func (b *builder) assign(lhs ast.Expr, value int) {
	switch e := ast.Unparen(lhs).(type) {
	case *ast.Ident:
		if v := b.object(e); b.aliases[v] != nil {
			b.assign(b.aliases[v], value)
		} else if v != nil && isGlobal(v) {
			b.vars[v] = b.store(v, value)
		} else if v != nil {
			if b.vars[v] = value; b.elements[v] != nil {
				b.update(b.elements[v], b.add(Node{Op: Part, In: []int{value, 0}}))
			}
		}
	case *ast.StarExpr:
		b.assign(e.X, value)
	case *ast.SelectorExpr:
		if s := b.Info.Selections[e]; s != nil {
			b.update(e.X, b.field(declaring(s), e.Sel.Name, value, e.Pos()))
		} else if v := b.object(e); v != nil && isGlobal(v) {
			b.store(v, value)
		} else {
			b.update(e.X, b.field(nil, e.Sel.Name, value, e.Pos()))
		}
	case *ast.IndexExpr:
		b.update(e.X, b.part(e.Index, value))
	}
}

func (b *builder) store(global types.Object, value int) int {
	b.add(Node{Op: Store, Key: globalKey(global), In: []int{value}})
	return value
}

func (b *builder) update(holder ast.Expr, part int) {
	switch ast.Unparen(holder).(type) {
	case *ast.CallExpr, *ast.TypeAssertExpr:
		holder = b.referent(holder)
	}
	if holder != nil {
		b.assign(holder, b.add(Node{Op: Update, In: []int{b.value(holder), part}}))
	}
}

// set adds a setter's part to a value. If the value comes from a call or a literal, it may
// belong to any variable there that has a place for a key.
func (b *builder) set(holder ast.Expr, part int) {
	if target := b.referent(holder); target != nil {
		b.update(target, part)
		if holder = b.sources[b.object(target)]; holder == nil || b.referent(holder) != nil {
			return
		}
	}
	for n := range ast.Preorder(holder) {
		if id, ok := n.(*ast.Ident); ok && b.referent(id) != nil && b.carries(b.Info.TypeOf(id)) {
			unknown := b.add(Node{Op: Unknown, Text: "a change of " + types.ExprString(holder)})
			b.update(id, b.add(Node{Op: Part, Text: b.graph[part].Text, In: []int{unknown}}))
		}
	}
}

// carries reports whether a type, or its element, is a library's type with a place for a key.
func (b *builder) carries(t types.Type) bool {
	if slice, ok := underlying(t).(*types.Slice); ok {
		t = slice.Elem()
	}
	return b.holdsOf(t) == Carrier
}
