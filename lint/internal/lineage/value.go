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
		n := Node{Op: Const, Text: text[:min(len(text), maxText)]}
		if isNamed(b.Info.TypeOf(e), "time", "Duration") {
			n.Key = Duration
		}
		return b.add(n)
	} else if ok || b.Info.Types[e].IsNil() {
		return 0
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
		if e.Op == token.ARROW {
			return b.typed(e, Node{Op: Element, Index: int(Received), In: []int{b.value(e.X)}})
		}
		return b.value(e.X)
	case *ast.BinaryExpr:
		in := []int{b.value(e.X), 0}
		if e.Op == token.LAND || e.Op == token.LOR {
			b.within(Block, func() { in[1] = b.value(e.Y) })
		} else {
			in[1] = b.value(e.Y)
		}
		if e.Op == token.EQL || e.Op == token.NEQ {
			b.equalities[e] = append(b.equals(in[0], e.Y), b.equals(in[1], e.X)...)
		}
		if b.testsFailure(e) {
			return b.add(Node{Op: Mix, Text: Failure, In: in})
		}
		return b.operation(e.Op, e, in...)
	case *ast.IndexExpr:
		if name, ok := b.entry(e); ok {
			return b.typed(e, Node{Op: Field, Text: name, In: []int{b.value(e.X)}})
		}
		index := b.value(e.Index)
		return b.typed(e, Node{Op: Element, Text: types.ExprString(e.Index), In: []int{b.value(e.X)}, With: []int{index}})
	case *ast.CompositeLit:
		return b.literal(e)
	case *ast.CallExpr:
		return b.call(e)
	case *ast.FuncLit:
		if sig, ok := b.Info.TypeOf(e).(*types.Signature); ok {
			b.depth++
			defer func() { b.depth-- }()
			key, first := b.literalKey(e), len(b.graph)
			return b.add(Node{Op: Func, Text: key, In: b.function(key, sig, e.Body), With: []int{first}, Guard: b.guard})
		}
	case *ast.SelectorExpr:
		if sel := b.Info.Selections[e]; sel != nil || b.object(e) == nil {
			if b.isRoute(e) {
				return b.route()
			}
			n := Node{Op: Field, Text: e.Sel.Name}
			if sel != nil {
				n = b.member(Field, declaring(sel), sel.Obj(), e.Pos())
			}
			n.In = []int{b.value(e.X)}
			return b.typed(e, n)
		}
	}
	v, ok := b.object(e).(*types.Var)
	switch {
	case !ok:
		return 0
	case isGlobal(v) && v.Pkg().Name() == "rand":
		at := b.place(e.End() - token.Pos(len(v.Name())))
		return b.add(Node{Op: Result, In: []int{b.add(Node{Op: Call, Text: "rand." + v.Name(), Key: globalKey(v), Index: int(Random), In: []int{0}, At: at, Depth: b.depth})}})
	case isGlobal(v):
		return b.typed(e, Node{Op: Global, Text: "the package variable " + v.Name(), Key: globalKey(v)})
	case b.aliases[v] != nil:
		return b.value(b.aliases[v])
	}
	return b.vars[v]
}

// operation adds the result of a binary operator, which has the type of e.
func (b *builder) operation(op token.Token, e ast.Expr, in ...int) int {
	form := Blend
	switch op {
	case token.LSS, token.GTR, token.LEQ, token.GEQ:
		form = Ordered
	case token.ADD, token.SUB, token.ADD_ASSIGN, token.SUB_ASSIGN:
		if t := b.Info.TypeOf(e); isText(t) {
			form = Concat
		} else if b.holdsOf(t) == Scalar {
			form = Sum
		}
	}
	return b.add(Node{Op: Mix, Index: int(form), In: in})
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
	t := b.Info.TypeOf(e)
	fields, _ := underlying(t).(*types.Struct)
	n := Node{Op: Mix, Index: int(Record), Start: b.place(e.Pos())}
	for i, element := range e.Elts {
		var key ast.Expr
		if kv, ok := element.(*ast.KeyValueExpr); ok {
			key, element = kv.Key, kv.Value
		}
		value, from := b.value(element), b.Info.TypeOf(element)
		switch {
		case key != nil && (fields != nil || b.Info.TypeOf(key) == nil):
			value = b.field(t, lastName(key), b.convert(value, from, b.Info.TypeOf(key)), e.Pos())
		case key != nil:
			value = b.part(key, b.convert(value, from, elementType(t)))
		case fields != nil && i < fields.NumFields():
			value = b.field(t, fields.Field(i).Name(), b.convert(value, from, fields.Field(i).Type()), e.Pos())
		default:
			value, n.Index = b.convert(value, from, elementType(t)), int(List)
		}
		n.In = append(n.In, value)
	}
	if len(n.In) == 0 {
		return 0
	}
	return b.add(n)
}

// field adds a struct's field. Holds is the field's name on the wire, or for an id its
// name with that of the struct. An embedded struct has no name.
func (b *builder) field(owner types.Type, name string, value int, at token.Pos) int {
	n := Node{Op: Part, Text: name, In: []int{value}}
	fields, _ := underlying(owner).(*types.Struct)
	for i := 0; fields != nil && i < fields.NumFields(); i++ {
		f := fields.Field(i)
		if f.Name() != name {
			continue
		}
		n = b.member(Part, owner, f, at)
		if n.In = []int{value}; f.Embedded() {
			return b.add(Node{Op: Mix, Index: int(Embedded), Text: promotedNames(f, 0), In: []int{b.add(n), value}})
		}
		n.Holds = wireName(fields.Tag(i))
	}
	if t := named(owner); t != nil && strings.EqualFold(name, "id") {
		n.Holds = t.Obj().Name() + "." + name
	}
	return b.add(n)
}

// part adds a map's entry or a header.
func (b *builder) part(name ast.Expr, value int) int {
	if text, ok := b.constant(name); ok {
		return b.add(Node{Op: Part, Text: text, In: []int{value}, Start: b.place(name.Pos())})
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

// Deref returns the type behind a pointer, or else the type itself, without aliases.
func Deref(t types.Type) types.Type {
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
	return Deref(t).Underlying()
}

func named(t types.Type) *types.Named {
	n, _ := Deref(t).(*types.Named)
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
