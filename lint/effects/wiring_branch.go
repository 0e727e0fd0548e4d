package effects

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// This file translates if, switch and select statements into Branch nodes.

func (w *wirer) ifStmt(s *ast.IfStmt) wiring.Node {
	ifTrue, ifFalse := w.errors.condition(s.Cond)
	initial := w.statements(s.Init)
	condition := w.value(s.Cond)
	thenFollowsError := ifTrue.failed || w.testsError(s.Cond)
	thenArm := w.arm(s.Body, thenFollowsError)
	elseArm := w.arm(s.Else, ifFalse.failed)
	return blockNode(initial, node(wiring.Branch, "", condition, thenArm, elseArm))
}

// arm translates an arm of an if statement. The arm may be nil.
func (w *wirer) arm(body ast.Stmt, onErrorPath bool) wiring.Node {
	outer := w.onErrorPath
	w.onErrorPath = onErrorPath
	n := w.statements(body)
	w.onErrorPath = outer
	return n
}

// testsError recognises the condition err != nil, for any expression of type error. The errorTracker
// misses an error that comes from no call site, such as a field in s.err != nil.
func (w *wirer) testsError(condition ast.Expr) bool {
	e, ok := condition.(*ast.BinaryExpr)
	return ok && e.Op == token.NEQ && w.isNil(e.Y) && isError(w.typeOf(e.X))
}

// noTagVariable stands for the variable of a tag if the cases are compared with nothing. The cases are then
// conditions or, in a type switch, types.
const noTagVariable = ""

// switchStmt stores the tag in a variable, so that the tag is evaluated once.
func (w *wirer) switchStmt(s *ast.SwitchStmt) wiring.Node {
	initial := w.statements(s.Init)
	tagVariable := w.place(s.Body)
	defineTag := node(wiring.Define, tagVariable, w.optionalValue(s.Tag))
	if s.Tag == nil {
		return blockNode(initial, defineTag, w.caseClauses(s.Body, noTagVariable))
	}
	return blockNode(initial, defineTag, w.caseClauses(s.Body, tagVariable))
}

func (w *wirer) typeSwitchStmt(s *ast.TypeSwitchStmt) wiring.Node {
	return blockNode(w.statements(s.Init), w.typeSwitchGuard(s), w.caseClauses(s.Body, noTagVariable))
}

// typeSwitchGuard defines v of `switch v := x.(type)`. Each clause has its own
// object for v, but all those objects have one position, and so one name.
func (w *wirer) typeSwitchGuard(s *ast.TypeSwitchStmt) wiring.Node {
	assign, ok := s.Assign.(*ast.AssignStmt)
	if !ok { // switch x.(type)
		return w.opaque(s.Assign)
	}
	variable, assertion := assign.Lhs[0], assign.Rhs[0]
	return node(wiring.Define, w.variable(variable.Pos()), w.value(assertion))
}

// caseClauses translates the body of a switch into a chain of branches, which ends with the default clause.
// tagVariable is the variable that holds the tag, or noTagVariable.
func (w *wirer) caseClauses(body *ast.BlockStmt, tagVariable string) wiring.Node {
	chain := blockNode()
	var cases []*ast.CaseClause
	hasFallthrough := false
	for _, s := range body.List {
		clause := s.(*ast.CaseClause)
		hasFallthrough = hasFallthrough || slices.ContainsFunc(clause.Body, isFallthrough)
		if isDefault := clause.List == nil; isDefault {
			chain = w.caseBody(clause)
		} else {
			cases = append(cases, clause)
		}
	}
	for _, clause := range slices.Backward(cases) {
		condition := w.caseCondition(clause.List, tagVariable)
		if hasFallthrough {
			// An arm may run although its condition is false. A Jumps node evaluates the condition
			// but hides the result, so that an analysis considers both arms.
			condition = node(wiring.Jumps, "", condition)
		}
		chain = node(wiring.Branch, "", condition, w.caseBody(clause), chain)
	}
	return chain
}

// caseCondition translates `case a, b` into tag == a || tag == b, or without a tag into a || b.
func (w *wirer) caseCondition(list []ast.Expr, tagVariable string) wiring.Node {
	var first wiring.Node
	if tagVariable == noTagVariable {
		first = w.value(list[0])
	} else {
		first = w.binary(node(wiring.Var, tagVariable), token.EQL, list[0])
	}
	if len(list) == 1 {
		return first
	}
	return node(wiring.Operator, "||", first, w.caseCondition(list[1:], tagVariable))
}

// caseBody translates the statements of a clause. If a jump such as break may skip some statements, the result
// is a Jumps node, which is a Block that may be left at any point.
func (w *wirer) caseBody(clause *ast.CaseClause) wiring.Node {
	n := w.statements(clause.Body...)
	if maySkipCode(clause) {
		n.Op = wiring.Jumps
	}
	return n
}

// selectStmt translates a select statement into a chain of branches with unknown conditions.
// Each arm is a Jumps node, because a break may leave the clause early.
func (w *wirer) selectStmt(s *ast.SelectStmt) wiring.Node {
	chain := blockNode()
	for _, stmt := range slices.Backward(s.Body.List) {
		clause := stmt.(*ast.CommClause)
		arm := node(wiring.Jumps, "", w.statements(clause.Comm), w.statements(clause.Body...))
		chain = node(wiring.Branch, "", opaqueNode(), arm, blockNode(chain))
	}
	return chain
}

// maySkipCode reports whether a statement contains break, continue or fallthrough,
// or changes a counter, which may skip iterations of a loop.
func maySkipCode(s ast.Stmt) bool {
	for n := range ast.Preorder(s) {
		switch n.(type) {
		case *ast.BranchStmt, *ast.IncDecStmt:
			return true
		}
	}
	return false
}
