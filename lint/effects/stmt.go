package effects

import (
	"go/ast"
	"go/types"
)

// A stmtWalker walks statements and turns their control flow into steps.
type stmtWalker struct {
	*walker
	// returnsTo is the signature that a return statement belongs to. Within func() {…}(), which is walked as part
	// of the enclosing function, returnsTo is the signature of the literal.
	returnsTo  *types.Signature
	breaksLoop bool // a break without a label leaves a loop, and not a switch or select
}

func (w *stmtWalker) block(b *ast.BlockStmt) {
	if b != nil {
		w.list(b.List)
	}
}

// list walks a list of statements. After `if cond { return }`, the rest of the list has the guard !cond.
func (w *stmtWalker) list(stmts []ast.Stmt) {
	for i, s := range stmts {
		w.walk(s)
		if test, ok := s.(*ast.IfStmt); ok && skipsRest(test.Body) {
			w.guards.under(test.Cond, false, func() { w.list(stmts[i+1:]) })
			return
		}
	}
}

// walk walks one statement, which may be nil.
func (w *stmtWalker) walk(s ast.Stmt) {
	if s == nil {
		return
	}
	w.enter()
	defer w.leave()
	if w.isTooDeep() {
		w.body.markSkipped()
		return
	}
	outer := w.breaksLoop
	switch s.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		w.breaksLoop = true
	case *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		w.breaksLoop = false
	}
	w.dispatch(s)
	w.breaksLoop = outer
}

func (w *stmtWalker) dispatch(s ast.Stmt) {
	switch s := s.(type) {
	case *ast.BlockStmt:
		w.block(s)
	case *ast.LabeledStmt:
		w.walk(s.Stmt)
	case *ast.ExprStmt:
		w.exprStmt(s)
	case *ast.IncDecStmt:
		w.exprs.walk(s.X)
	case *ast.AssignStmt:
		w.assigns.assignment(s)
	case *ast.DeclStmt:
		w.assigns.declaration(s)
	case *ast.SendStmt:
		w.sendStmt(s)
	case *ast.IfStmt:
		w.ifStmt(s)
	case *ast.SwitchStmt:
		w.switchStmt(s)
	case *ast.TypeSwitchStmt:
		w.typeSwitchStmt(s)
	case *ast.SelectStmt:
		w.selectStmt(s)
	case *ast.ForStmt:
		w.forStmt(s)
	case *ast.RangeStmt:
		w.rangeStmt(s)
	case *ast.BranchStmt:
		w.branchStmt(s)
	case *ast.ReturnStmt:
		w.returnStmt(s)
	case *ast.GoStmt:
		w.goStmt(s)
	case *ast.DeferStmt:
		w.deferStmt(s)
	}
}

func (w *stmtWalker) exprStmt(s *ast.ExprStmt) {
	v := w.exprs.walkUnused(s.X)
	w.calls.noteDroppedError(s.X, v)
	if w.neverReturns(s.X) {
		w.body.addStep(Step{Op: Exit, Stops: true})
	}
}

func (w *stmtWalker) sendStmt(s *ast.SendStmt) {
	channel := w.exprs.walk(s.Chan)
	sent := w.exprs.walk(s.Value)
	w.channels.send(s, channel, sent)
}

func (w *stmtWalker) goStmt(s *ast.GoStmt) {
	first := w.body.nextSite()
	w.detachedCall(s.Call, Go)
	w.body.noteGoroutine(first)
}

// deferStmt walks a deferred call and adds a Defer step. The call runs only when the function returns, so the
// variables get back the values that they had before the statement.
func (w *stmtWalker) deferStmt(s *ast.DeferStmt) {
	before := w.vars.save()
	steps := w.body.collect(func() { w.detachedCall(s.Call, Deferred) })
	w.vars.restore(before)
	w.body.addNested(Defer, steps)
}

// detachedCall walks the call of a go or defer statement, whose results are discarded.
func (w *stmtWalker) detachedCall(call *ast.CallExpr, how How) {
	outer := w.body.how
	w.body.how = how
	v := w.calls.walk(call)
	w.calls.noteDroppedError(call, v)
	w.body.how = outer
}

// inlinedBody walks the body of a function literal as a scope of the current function.
func (w *stmtWalker) inlinedBody(lit *ast.FuncLit) {
	outer := w.returnsTo
	if sig, ok := w.typeOf(lit).(*types.Signature); ok {
		w.returnsTo = sig
	}
	steps := w.body.collect(func() { w.block(lit.Body) })
	w.returnsTo = outer
	w.body.addNested(Scope, steps)
}
