package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
)

// markWorker notes on the sites from index first on that they are in a worker
// loop, if the statement is one. An inner worker loop keeps its own mark.
func (w *walker) markWorker(s ast.Stmt, first int) {
	if !w.isWorkerLoop(s) {
		return
	}
	for i := first; i < len(w.fn.Sites); i++ {
		if site := &w.fn.Sites[i]; site.InLoop && site.Notes[note.Worker] == "" {
			notes := map[string]string{note.Worker: w.place(s)}
			maps.Copy(notes, site.Notes) // the catalogue owns the original
			site.Notes = notes
		}
	}
}

// isWorkerLoop reports whether a statement loops until shutdown or failure. A
// retry loop or a batch ends when its work is done.
func (w *walker) isWorkerLoop(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ForStmt:
		return (s.Cond == nil || w.asksContext(s.Cond) || w.asksFlag(s.Cond)) && !w.finishes(s.Body, true)
	case *ast.RangeStmt:
		t := w.info().TypeOf(s.X)
		if t == nil {
			return false
		}
		_, channel := t.Underlying().(*types.Chan)
		id, variable := s.X.(*ast.Ident)
		local := variable && w.ident(id).Kind == Unknown // may carry the results of this call
		return channel && (!local || w.isSignal(s.X)) && !w.finishes(s.Body, true)
	}
	return false
}

// finishes reports whether code leaves its loop for a reason other than
// shutdown or failure. With breaks, a plain break leaves that loop.
func (w *walker) finishes(root ast.Node, breaks bool) bool {
	found := false
	ast.Inspect(root, func(n ast.Node) bool {
		if found || n == root {
			return !found
		}
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.ReturnStmt:
			found = true
		case *ast.BranchStmt:
			found = n.Tok == token.BREAK && (breaks || n.Label != nil)
		case *ast.IfStmt:
			if w.isStop(n.Cond) {
				found = n.Else != nil && w.finishes(n.Else, breaks)
				return false
			}
		case *ast.CommClause:
			return !w.isShutdown(n)
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			found = w.finishes(n, false)
			return false
		}
		return true
	})
	return found
}

// isStop reports whether a condition tests for a failure, a canceled context or
// a closed channel.
func (w *walker) isStop(cond ast.Expr) bool {
	if not, ok := cond.(*ast.UnaryExpr); ok && not.Op == token.NOT {
		_, flag := not.X.(*ast.Ident)
		return flag
	}
	yes, _ := w.condition(cond)
	return yes.failed || w.asksContext(cond)
}

// asksContext reports whether a condition compares the error of a context.
func (w *walker) asksContext(cond ast.Expr) bool {
	compare, ok := cond.(*ast.BinaryExpr)
	if !ok {
		return false
	}
	call, ok := compare.X.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := w.callee(call).(*types.Func)
	return ok && f.FullName() == "(context.Context).Err"
}

// asksFlag reports whether a condition is an atomic flag in a field, which another goroutine sets.
func (w *walker) asksFlag(cond ast.Expr) bool {
	if not, ok := cond.(*ast.UnaryExpr); ok {
		cond = not.X
	}
	call, ok := cond.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, _ := w.callee(call).(*types.Func)
	method, ok := call.Fun.(*ast.SelectorExpr)
	if f == nil || !ok {
		return false
	}
	_, field := method.X.(*ast.SelectorExpr)
	return field && f.FullName() == "(*sync/atomic.Bool).Load"
}

// isShutdown reports whether a case of a select receives a signal that is no
// tick, and then leaves.
func (w *walker) isShutdown(c *ast.CommClause) bool {
	s, ok := c.Comm.(*ast.ExprStmt)
	if !ok {
		return false
	}
	receive, ok := ast.Unparen(s.X).(*ast.UnaryExpr)
	if !ok {
		return false
	}
	if n := named(elem(w.info().TypeOf(receive.X))); n != nil && qualified(n.Obj()) == "time.Time" {
		return false
	}
	return slices.ContainsFunc(c.Body, func(s ast.Stmt) bool {
		switch s.(type) {
		case *ast.ReturnStmt, *ast.BranchStmt:
			return true
		}
		return false
	})
}
