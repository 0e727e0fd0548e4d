package effects

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// This file translates loops. A loop over all elements of a list becomes an Each, which
// an interpreter can unroll, as for a list of middleware. The direction of the loop is not kept.

// forStmt translates a for loop. Only the backward index loop becomes an Each. That loop is the usual way to
// wrap a handler in a list of middleware.
func (w *wirer) forStmt(s *ast.ForStmt) wiring.Node {
	if list, index, ok := backwardIndexLoop(s); ok {
		return w.each(list, index, nil, s.Body)
	}
	initial := w.statements(s.Init)
	loop := node(wiring.Loop, "", w.optionalValue(s.Cond), w.statements(s.Body, s.Post))
	return blockNode(initial, loop)
}

func (w *wirer) rangeStmt(s *ast.RangeStmt) wiring.Node {
	return w.each(w.withoutBackward(s.X), s.Key, s.Value, s.Body)
}

// withoutBackward returns the x of slices.Backward(x), and any other expression as it is.
func (w *wirer) withoutBackward(e ast.Expr) ast.Expr {
	call, ok := e.(*ast.CallExpr)
	if !ok || len(call.Args) != 1 {
		return e
	}
	calleeName := w.value(call.Fun).Name // the node of a declared function holds its full name
	if calleeName == "slices.Backward" {
		return call.Args[0]
	}
	return e
}

// each translates a loop over the elements of a list. The variables index and item may be nil.
func (w *wirer) each(list, index, item ast.Expr, body *ast.BlockStmt) wiring.Node {
	element := w.place(body) // the variable of the Each
	var statements []wiring.Node
	if index != nil { // within the body, list[index] is the element, and the index itself is unknown
		indexed := types.ExprString(&ast.IndexExpr{X: list, Index: index})
		w.elements[indexed] = element
		defer delete(w.elements, indexed)
		statements = append(statements, w.assignment([]ast.Expr{index}, opaqueNode()))
	}
	if item != nil {
		statements = append(statements, w.assignment([]ast.Expr{item}, node(wiring.Var, element)))
	}
	statements = append(statements, w.statement(body))
	iteration := blockNode(statements...)
	if maySkipCode(body) { // the body may not run for every element
		iteration = node(wiring.Loop, "", iteration)
	}
	return node(wiring.Each, element, w.value(list), iteration)
}

// backwardIndexLoop returns x and i of the following loop, and false for any other loop.
//
//	for i := len(x) - 1; i >= 0; i-- {
func backwardIndexLoop(s *ast.ForStmt) (list, index ast.Expr, ok bool) {
	initial, hasInitial := s.Init.(*ast.AssignStmt)
	post, hasPost := s.Post.(*ast.IncDecStmt)
	if !hasInitial || !hasPost || s.Cond == nil {
		return nil, nil, false
	}
	index = initial.Lhs[0]
	indexName := types.ExprString(index)
	decrements := post.Tok == token.DEC && types.ExprString(post.X) == indexName
	endsAtZero := types.ExprString(s.Cond) == indexName+" >= 0"
	if !decrements || !endsAtZero {
		return nil, nil, false
	}
	list = listOfLastIndex(initial.Rhs[0])
	return list, index, list != nil
}

// listOfLastIndex returns x of the expression len(x) - 1, or nil.
func listOfLastIndex(e ast.Expr) ast.Expr {
	subtraction, ok := e.(*ast.BinaryExpr)
	if !ok {
		return nil
	}
	length, ok := subtraction.X.(*ast.CallExpr)
	if !ok || len(length.Args) != 1 {
		return nil
	}
	list := length.Args[0]
	if types.ExprString(e) != "len("+types.ExprString(list)+") - 1" {
		return nil
	}
	return list
}
