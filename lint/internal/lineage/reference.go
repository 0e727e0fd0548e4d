package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"
)

// This file finds the variable that changes when code writes through a pointer, a map, a slice or an interface:
//
//	p := &order
//	p.ID = id // changes order

// references holds the points-to facts of the local variables that are pointers, maps, slices or
// interfaces. A fact comes from the variable's declaration.
type references struct {
	pointsTo     map[types.Object]ast.Expr // maps p to order after p := &order
	elementOf    map[types.Object]ast.Expr // maps p to orders after p := &orders[i]
	initializers map[types.Object]ast.Expr // maps p to the whole right side of its declaration
}

func newReferences() references {
	return references{
		pointsTo:     map[types.Object]ast.Expr{},
		elementOf:    map[types.Object]ast.Expr{},
		initializers: map[types.Object]ast.Expr{},
	}
}

// declaredReference returns the variable that an expression declares, if the variable has a reference type. Otherwise it returns nil.
func (s *Source) declaredReference(e ast.Expr) types.Object {
	id, _ := e.(*ast.Ident)
	if v := s.Info.Defs[id]; v != nil && isReference(v.Type()) {
		return v
	}
	return nil
}

// trackReference records the facts of a new variable that has a reference type.
func (b *builder) trackReference(v types.Object, initializer ast.Expr) {
	b.pointsTo[v] = b.referent(initializer)
	b.initializers[v] = initializer
	if address, ok := initializer.(*ast.UnaryExpr); ok {
		initializer = address.X
	}
	if element, ok := initializer.(*ast.IndexExpr); ok {
		b.elementOf[v] = b.referent(element.X)
	}
}

// referent returns the variable or the field that a change through an expression affects, or nil.
// For example, the referent of &x, x[:] and x.(T) is x.
func (b *builder) referent(e ast.Expr) ast.Expr {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		if _, defined := b.vars[b.object(e)]; defined {
			return e
		}
	case *ast.SelectorExpr:
		if startsAtVariable := b.referent(e.X) == e.X; startsAtVariable { // x.f or x.f.g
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
		wrapsWriter := len(e.Args) == 1 && isWriter(paramType(b.Info.TypeOf(e.Fun), 0))
		if wrapsWriter { // a write to json.NewEncoder(&body) changes body
			return b.referent(e.Args[0])
		}
		if method, ok := e.Fun.(*ast.SelectorExpr); ok && b.returnsKeyCarrier(e) {
			return b.referent(method.X)
		}
	}
	return nil
}

// returnsKeyCarrier recognises p.GetParams() and r.Header(). Both return a reference into their receiver,
// so an idempotency key that is set on the result changes the receiver.
func (s *Source) returnsKeyCarrier(e *ast.CallExpr) bool {
	f, ok := s.object(e.Fun).(*types.Func)
	if !ok || f.Pkg() == nil || len(e.Args) > 0 {
		return false
	}
	hasAnalysedBody := s.isOwn(f) && !isAbstract(f)
	if hasAnalysedBody || isProtoMethod(f) {
		return false
	}
	getsParams := strings.HasPrefix(f.Name(), "Get") && strings.HasSuffix(f.Name(), "Params")
	if !getsParams && f.Name() != "Header" {
		return false
	}
	result := s.Info.TypeOf(e)
	return isReference(result) && s.holdsOf(result) == Carrier
}
