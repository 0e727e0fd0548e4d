package effects

import (
	"go/ast"
	"go/token"
	"slices"
)

// A clause is a case of a switch.
type clause struct {
	*ast.CaseClause
	entered bool // also by a fallthrough, so its condition proves nothing
}

func (w *walker) switchStmt(s *ast.SwitchStmt) {
	w.optional(s.Init)
	if s.Tag != nil {
		w.expr(s.Tag)
	}
	var cases []clause
	otherwise, entered := clause{CaseClause: &ast.CaseClause{}}, false
	for _, c := range s.Body.List {
		c := clause{c.(*ast.CaseClause), entered}
		if c.List == nil {
			otherwise = c
		} else {
			cases = append(cases, c)
		}
		entered = slices.ContainsFunc(c.Body, func(s ast.Stmt) bool {
			b, ok := s.(*ast.BranchStmt)
			return ok && b.Tok == token.FALLTHROUGH
		})
	}
	w.clauses(s.Tag, append(cases, otherwise))
}

// clauses takes one of the clauses, of which the default is the last. A case that tests
// the error of a call begins a nested branch, because only later clauses follow that call.
func (w *walker) clauses(tag ast.Expr, list []clause) {
	var ways []way
	var passed outcome // holds where no case so far was taken
	for i, c := range list {
		if i > 0 && slices.ContainsFunc(c.List, w.callsForError) {
			ways = append(ways, way{passed, func() { w.clauses(tag, list[i:]) }})
			break
		}
		taken, before := outcome{}, passed
		for j, e := range c.List {
			w.expr(e)
			yes, no := w.caseCondition(tag, e)
			if j > 0 {
				yes = taken.or(yes)
			}
			taken, passed = yes, passed.and(no)
		}
		if taken = before.and(taken); c.entered {
			taken = outcome{}
		}
		ways = append(ways, way{taken, func() { w.clause(tag, c) }})
	}
	w.arms(ways)
}

func (w *walker) clause(tag ast.Expr, c clause) {
	walk := func() { w.stmts(c.Body) }
	switch {
	case len(c.List) != 1 || c.entered:
		walk()
	case tag == nil:
		w.guarded(c.List[0], true, walk)
	default:
		w.guarded(&ast.BinaryExpr{X: tag, Op: token.EQL, Y: c.List[0]}, true, walk)
	}
}

func (w *walker) caseCondition(tag, e ast.Expr) (yes, no outcome) {
	if tag == nil {
		return w.condition(e)
	}
	return w.comparison(&ast.BinaryExpr{X: tag, Op: token.EQL, Y: e})
}

// callsForError reports whether an expression holds a call that returns an error.
func (w *walker) callsForError(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if call, ok := n.(*ast.CallExpr); ok && returnsError(w.info().TypeOf(call)) {
			return true
		}
	}
	return false
}
