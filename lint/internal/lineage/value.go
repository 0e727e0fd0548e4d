package lineage

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// maxText bounds the bytes that are kept of a constant.
const maxText = 80

// object returns what a name or a selector stands for.
func (b *builder) object(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return b.Info.ObjectOf(e)
	case *ast.SelectorExpr:
		return b.Info.Uses[e.Sel]
	}
	return nil
}

// values returns n nodes for a list of n expressions, or for one with n results.
func (b *builder) values(list []ast.Expr, n int) []int {
	out := make([]int, max(n, len(list)))
	for i, e := range list {
		out[i] = b.value(e)
	}
	if len(list) == 1 && b.graph[out[0]].Op == Result {
		tuple, _ := b.Info.TypeOf(list[0]).(*types.Tuple)
		for i := 1; i < min(n, tuple.Len()); i++ {
			out[i] = b.add(Node{Op: Result, Index: i, In: b.graph[out[0]].In, Holds: b.holdsOf(tuple.At(i).Type())})
		}
	}
	return out
}

func (b *builder) value(e ast.Expr) int {
	if e == nil {
		return 0
	}
	if text, ok := b.constant(e); ok && text != "" {
		return b.add(Node{Op: Const, Text: text[:min(len(text), maxText)]})
	} else if ok || b.Info.Types[e].IsNil() {
		return 0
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
		if e.Op == token.ARROW {
			return b.typed(e, Node{Op: Element, In: []int{b.value(e.X)}})
		}
		return b.value(e.X)
	case *ast.BinaryExpr:
		in := []int{b.value(e.X), 0}
		if e.Op == token.LAND || e.Op == token.LOR {
			b.within(Block, func() { in[1] = b.value(e.Y) })
		} else {
			in[1] = b.value(e.Y)
		}
		return b.operation(e.Op, e, in...)
	case *ast.IndexExpr:
		if name, ok := b.entry(e); ok {
			return b.typed(e, Node{Op: Field, Text: name, In: []int{b.value(e.X)}})
		}
		b.value(e.Index)
		return b.typed(e, Node{Op: Element, In: []int{b.value(e.X)}})
	case *ast.CompositeLit:
		return b.literal(e)
	case *ast.CallExpr:
		return b.call(e)
	case *ast.FuncLit:
		if sig, ok := b.Info.TypeOf(e).(*types.Signature); ok {
			b.depth++
			defer func() { b.depth-- }()
			return b.add(Node{Op: Mix, In: b.function(b.Literals[e], sig, e.Body)}) // an option is what it sets
		}
	case *ast.SelectorExpr:
		if sel := b.Info.Selections[e]; sel != nil && sel.Kind() != types.FieldVal {
			return b.value(e.X)
		} else if sel != nil || b.object(e) == nil {
			if b.isRoute(e) {
				return b.route()
			}
			return b.typed(e, Node{Op: Field, Text: e.Sel.Name, In: []int{b.value(e.X)}})
		}
	}
	v, ok := b.object(e).(*types.Var)
	switch {
	case !ok:
		return 0
	case isGlobal(v) && v.Pkg().Name() == "rand":
		at := b.Fset.PositionFor(e.End()-token.Pos(len(v.Name())), false)
		return b.add(Node{Op: Result, In: []int{b.add(Node{Op: Call, Text: "rand." + v.Name(), Index: int(Random), In: []int{0}, Line: at.Line, Column: at.Column, Depth: b.depth})}})
	case isGlobal(v):
		return b.typed(e, Node{Op: Global, Text: "the package variable " + v.Name()})
	case b.aliases[v] != nil:
		return b.value(b.aliases[v])
	}
	return b.vars[v]
}

// operation adds the result of a binary operator, which has the type of e.
func (b *builder) operation(op token.Token, e ast.Expr, in ...int) int {
	n := Node{Op: Mix, In: in}
	if t, ok := underlying(b.Info.TypeOf(e)).(*types.Basic); ok && t.Info()&types.IsNumeric != 0 &&
		slices.Contains([]token.Token{token.ADD, token.SUB, token.ADD_ASSIGN, token.SUB_ASSIGN}, op) {
		n.Text = Sum
	}
	return b.add(n)
}

// isRoute reports whether a field or method gives a part of a request that different operations may share.
func (b *builder) isRoute(e *ast.SelectorExpr) bool {
	if url, ok := e.X.(*ast.SelectorExpr); ok && url.Sel.Name == "URL" && isNamed(b.Info.TypeOf(url.X), "net/http", "Request") {
		return e.Sel.Name != "Query" && e.Sel.Name != "RawQuery"
	}
	switch e.Sel.Name {
	case "Method", "Host", "Proto", "RequestURI", "Pattern", "Path", "FullPath", "OriginalURL":
		t := named(b.Info.TypeOf(e.X))
		return t != nil && t.Obj().Pkg() != nil && !b.Own(t.Obj().Pkg().Path()) && slices.Contains([]string{"Request", "Context", "Ctx"}, t.Obj().Name())
	}
	return false
}

func (b *builder) route() int {
	return b.add(Node{Op: Global, Text: "the request's method or address", Holds: Scalar})
}

func (b *builder) typed(e ast.Expr, n Node) int {
	n.Holds = b.holdsOf(b.Info.TypeOf(e))
	return b.add(n)
}

func (b *builder) constant(e ast.Expr) (string, bool) {
	switch v := b.Info.Types[e].Value; {
	case v == nil:
		return "", false
	case v.Kind() == constant.String:
		return constant.StringVal(v), true
	default:
		return v.String(), true
	}
}

// entry returns the constant key of m[key].
func (b *builder) entry(e *ast.IndexExpr) (string, bool) {
	_, isMap := underlying(b.Info.TypeOf(e.X)).(*types.Map)
	name, ok := b.constant(e.Index)
	return name, ok && isMap
}

func (b *builder) literal(e *ast.CompositeLit) int {
	fields, _ := underlying(b.Info.TypeOf(e)).(*types.Struct)
	var parts []int
	for i, element := range e.Elts {
		kv, keyed := element.(*ast.KeyValueExpr)
		switch {
		case keyed && (fields != nil || b.Info.TypeOf(kv.Key) == nil):
			parts = append(parts, b.field(b.Info.TypeOf(e), lastName(kv.Key), b.value(kv.Value)))
		case keyed:
			parts = append(parts, b.part(kv.Key, b.value(kv.Value)))
		case fields != nil && i < fields.NumFields():
			parts = append(parts, b.field(b.Info.TypeOf(e), fields.Field(i).Name(), b.value(element)))
		default:
			parts = append(parts, b.value(element))
		}
	}
	if len(parts) == 0 {
		return 0
	}
	return b.add(Node{Op: Mix, In: parts})
}

// field adds a struct's field. Holds is the field's name on the wire, or for an id its
// name with that of the struct. An embedded struct has no name.
func (b *builder) field(owner types.Type, name string, value int) int {
	n := Node{Op: Part, Text: name, In: []int{value}}
	fields, _ := underlying(owner).(*types.Struct)
	for i := 0; fields != nil && i < fields.NumFields(); i++ {
		if f := fields.Field(i); f.Name() == name && f.Embedded() {
			return b.add(Node{Op: Mix, In: []int{b.add(n), value}})
		} else if f.Name() == name {
			n.Holds = wireName(fields.Tag(i))
		}
	}
	if t := named(owner); t != nil && strings.EqualFold(name, "id") {
		n.Holds = t.Obj().Name() + "." + name
	}
	return b.add(n)
}

// part adds a map's entry or a header.
func (b *builder) part(name ast.Expr, value int) int {
	if text, ok := b.constant(name); ok {
		return b.add(Node{Op: Part, Text: text, In: []int{value}})
	}
	return b.add(Node{Op: Part, In: []int{value, b.value(name)}})
}

// holdsOf returns Node.Holds for a type.
func (b *builder) holdsOf(t types.Type) string {
	holds, ok := b.holds[t]
	if ok || t == nil {
		return holds
	}
	b.holds[t] = "" // ends recursion
	switch u := underlying(t).(type) {
	case *types.Basic:
		holds = Scalar
	case *types.Map:
		if isNamed(t, "net/http", "Header") || u.Elem() == types.Typ[types.String] {
			holds = Carrier
		}
	case *types.Interface:
		if isNamed(t, "context", "Context") {
			holds = Context
		}
	case *types.Struct:
		for i := range u.NumFields() {
			switch f := u.Field(i); {
			case catalog.IsKeyName(f.Name()) || catalog.IsKeyName(wireName(u.Tag(i))):
				if holds = f.Name(); f.Pkg() != nil && !b.Own(f.Pkg().Path()) {
					holds = Carrier
				}
			case holds == "" && f.Embedded() && b.holdsOf(f.Type()) != Context && b.holdsOf(f.Type()) != Scalar:
				holds = b.holdsOf(f.Type())
			}
		}
	}
	b.holds[t] = holds
	return holds
}

func wireName(tag string) string {
	name, _, _ := strings.Cut(reflect.StructTag(tag).Get("json"), ",")
	return name
}

func lastName(e ast.Expr) string {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

func elem(t types.Type) types.Type {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	return types.Unalias(t)
}

// underlying returns the underlying type of a type or of what it points to.
func underlying(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	return elem(t).Underlying()
}

func named(t types.Type) *types.Named {
	n, _ := elem(t).(*types.Named)
	return n
}

func isNamed(t types.Type, pkg, name string) bool {
	n := named(t)
	return n != nil && n.Obj().Name() == name && n.Obj().Pkg() != nil && n.Obj().Pkg().Path() == pkg
}

func isGlobal(v types.Object) bool { return v.Pkg() != nil && v.Parent() == v.Pkg().Scope() }

func isError(t types.Type) bool { return t == types.Universe.Lookup("error").Type() }

// isReference reports whether a callee can change what a value of the type refers to.
func isReference(t types.Type) bool {
	if t == nil || isError(t) || isNamed(t, "context", "Context") {
		return false
	}
	switch t.Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Slice, *types.Interface:
		return true
	}
	return false
}

func isWriter(t types.Type) bool {
	return isNamed(t, "io", "Writer") || isNamed(t, "hash", "Hash") || isNamed(t, "hash", "Hash32") || isNamed(t, "hash", "Hash64") ||
		isNamed(t, "bytes", "Buffer") || isNamed(t, "strings", "Builder") || isNamed(t, "encoding/json", "Encoder")
}

func paramType(fun types.Type, i int) types.Type {
	if sig, ok := underlying(fun).(*types.Signature); ok && i < sig.Params().Len() {
		return sig.Params().At(i).Type()
	}
	return nil
}
