package lineage

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"reflect"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// A Source describes the type-checked package whose graphs are built.
type Source struct {
	Fset     *token.FileSet
	Info     *types.Info
	Own      func(importPath string) bool      // reports whether a package's code is analysed; any other package is a library
	Literals map[*ast.FuncLit]string           // the unique name of each function literal
	Lookup   func(*ast.CallExpr) catalog.Entry // returns the catalogue's entry for a callee
	Counts   func(loop ast.Stmt) bool          // reports whether a loop counts iterations instead of taking items
	Types    Types                             // nil if events are not analysed

	holds map[types.Type]string // the results of holdsOf
}

// Types gives the meaning of a package's types for events. The graph only stores the answers.
type Types interface {
	Shape(types.Type) int                       // the index of the type's description in the package's table
	CallRole(*ast.CallExpr, *types.Func) string // such as encoding or publishing; "" for none
	FieldRole(types.Object) string              // such as the body of a message; "" for none
}

// object returns the object that an identifier or a selector names, or nil.
func (s *Source) object(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return s.Info.ObjectOf(e)
	case *ast.SelectorExpr:
		return s.Info.Uses[e.Sel]
	}
	return nil
}

// isOwn reports whether an analysed package declares an object.
func (s *Source) isOwn(obj types.Object) bool { return obj.Pkg() != nil && s.Own(obj.Pkg().Path()) }

// inLibrary reports whether a library declares an object. A predeclared object is neither own nor in a library.
func (s *Source) inLibrary(obj types.Object) bool {
	return obj.Pkg() != nil && !s.Own(obj.Pkg().Path())
}

func (s *Source) place(pos token.Pos) Place {
	at := s.Fset.PositionFor(pos, false)
	return Place{at.Line, at.Column}
}

// constant returns the text of a constant expression. The second result is false for any other expression.
func (s *Source) constant(e ast.Expr) (string, bool) {
	switch v := s.Info.Types[e].Value; {
	case v == nil:
		return "", false
	case v.Kind() == constant.String:
		return constant.StringVal(v), true
	default:
		return v.String(), true
	}
}

// typeAt returns the type of value i of a list of expressions, which may be one call with several results.
func (s *Source) typeAt(list []ast.Expr, i int) types.Type {
	if len(list) == 1 {
		if tuple, ok := s.Info.TypeOf(list[0]).(*types.Tuple); ok && i < tuple.Len() {
			return tuple.At(i).Type()
		}
	}
	if i < len(list) {
		return s.Info.TypeOf(list[i])
	}
	return nil
}

// uninstantiated returns f for an instance f[T] of a generic function, and any other expression without parentheses.
func (s *Source) uninstantiated(e ast.Expr) ast.Expr {
	switch index := ast.Unparen(e).(type) {
	case *ast.IndexListExpr:
		return index.X
	case *ast.IndexExpr:
		if s.Info.Types[index.Index].IsType() {
			return index.X
		}
	}
	return ast.Unparen(e)
}

// holdsOf classifies a type for the search for idempotency keys. The result is stored in Node.Holds:
//
//   - Scalar for a basic type, and Context for context.Context.
//   - Carrier for a type that can take a key to a library: http.Header, a map of strings, or stripe.Params.
//   - The name of the key's field, for a struct of the analysed code that has such a field.
//   - "" for any other type.
func (s *Source) holdsOf(t types.Type) string {
	holds, cached := s.holds[t]
	if cached || t == nil {
		return holds
	}
	s.holds[t] = "" // ends the recursion of a struct that embeds itself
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
		holds = s.holdsOfStruct(u)
	}
	s.holds[t] = holds
	return holds
}

// holdsOfStruct returns the name of a struct's field for an idempotency key, or Carrier if a library declares
// that field. A field of the struct itself has priority over a field of an embedded struct.
func (s *Source) holdsOfStruct(t *types.Struct) (holds string) {
	for i := range t.NumFields() {
		field := t.Field(i)
		isKey := catalog.IsKeyName(field.Name()) || catalog.IsKeyName(jsonName(t.Tag(i)))
		switch {
		case isKey && s.inLibrary(field):
			holds = Carrier
		case isKey:
			holds = field.Name()
		case holds == "" && field.Embedded():
			if promoted := s.holdsOf(field.Type()); promoted != Context && promoted != Scalar {
				holds = promoted
			}
		}
	}
	return holds
}

// jsonName returns the name in a field's json tag.
func jsonName(tag string) string {
	name, _, _ := strings.Cut(reflect.StructTag(tag).Get("json"), ",")
	return name
}

// LastName returns x for the expressions x and a.x, and "" for any other expression.
func LastName(e ast.Expr) string {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}
