package effects

import (
	"go/ast"
	"go/token"
	"slices"
)

// A switchClause is a case or the default of an expression switch.
type switchClause struct {
	*ast.CaseClause
	afterFallthrough bool // the previous clause falls through, so the condition need not hold
}

func (w *stmtWalker) switchStmt(s *ast.SwitchStmt) {
	w.walk(s.Init)
	if s.Tag != nil {
		w.exprs.walk(s.Tag)
	}
	w.switchClauses(s.Tag, clausesOf(s))
}

// clausesOf returns the clauses of a switch in the order of their tests. The last clause
// is the default, which is empty if the switch has none.
func clausesOf(s *ast.SwitchStmt) []switchClause {
	var cases []switchClause
	defaultClause := switchClause{CaseClause: &ast.CaseClause{}}
	fallsThrough := false
	for _, stmt := range s.Body.List {
		clause := switchClause{CaseClause: stmt.(*ast.CaseClause), afterFallthrough: fallsThrough}
		if clause.List == nil {
			defaultClause = clause
		} else {
			cases = append(cases, clause)
		}
		fallsThrough = slices.ContainsFunc(clause.Body, isFallthrough)
	}
	return append(cases, defaultClause)
}

// switchClauses adds a branch with one arm for each clause. A later case whose expression calls a function
// that may fail begins a nested branch, because the earlier clauses run without that call:
//
//	switch {
//	case cached:
//	case save() != nil:
//	}
func (w *stmtWalker) switchClauses(tag ast.Expr, clauses []switchClause) {
	var alternatives []alternative
	var noneMatched outcome // holds if no earlier case matched
	for i, clause := range clauses {
		isLater := i > 0 // the first case is always evaluated, so it needs no nested branch
		if isLater && slices.ContainsFunc(clause.List, w.hasFallibleCall) {
			walkRest := func() { w.switchClauses(tag, clauses[i:]) }
			alternatives = append(alternatives, alternative{noneMatched, walkRest})
			break
		}
		matched, unmatched := w.caseList(tag, clause.List)
		entry := noneMatched.and(matched)
		if clause.afterFallthrough {
			entry = outcome{}
		}
		alternatives = append(alternatives, alternative{entry, func() { w.clauseBody(tag, clause) }})
		noneMatched = noneMatched.and(unmatched)
	}
	w.branch(alternatives...)
}

// caseList walks the expressions of `case a, b:`. It returns the outcomes if any matches and if none does.
func (w *stmtWalker) caseList(tag ast.Expr, list []ast.Expr) (matched, unmatched outcome) {
	for i, e := range list {
		w.exprs.walk(e)
		ifTrue, ifFalse := w.errors.condition(caseCondition(tag, e))
		if i == 0 { // the zero outcome has no facts, so an `or` with it would lose the facts of ifTrue
			matched = ifTrue
		} else {
			matched = matched.or(ifTrue)
		}
		unmatched = unmatched.and(ifFalse)
	}
	return matched, unmatched
}

// clauseBody walks the statements of a clause. They get a guard only if one condition surely holds in them,
// which is not so in the default clause, in `case a, b:` and after a fallthrough.
func (w *stmtWalker) clauseBody(tag ast.Expr, clause switchClause) {
	hasSureCondition := len(clause.List) == 1 && !clause.afterFallthrough
	if !hasSureCondition {
		w.list(clause.Body)
		return
	}
	w.guards.under(caseCondition(tag, clause.List[0]), true, func() { w.list(clause.Body) })
}

// caseCondition returns the condition under which `case e:` matches. The tag may be nil.
func caseCondition(tag, e ast.Expr) ast.Expr {
	if tag == nil {
		return e
	}
	return &ast.BinaryExpr{X: tag, Op: token.EQL, Y: e}
}

// hasFallibleCall reports whether an expression contains a call that returns an error.
func (w *stmtWalker) hasFallibleCall(e ast.Expr) bool {
	return containsNode(e, func(call *ast.CallExpr) bool { return returnsError(w.typeOf(call)) })
}
