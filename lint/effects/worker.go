package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"

	"github.com/evctl/evctl/lint/internal/note"
)

// An ending is why a loop ends. The higher the value, the surer it is that the loop is finite.
type ending int

const (
	never    ending = iota
	failure         // any error, which may be the end of the input
	shutdown        // a context or a signal
	perhaps         // a closed channel or a flag, which may mean either
	input           // io.EOF, or a result such as "more"
	finished        // any other reason
)

// markWorker notes on the sites from index first on that they are in a loop that may
// run until shutdown, if the statement is one. An inner loop keeps its own mark.
func (w *walker) markWorker(s ast.Stmt, first int) {
	end := w.ending(s)
	if end == finished {
		return
	}
	ends := map[ending]string{failure: note.Perhaps, perhaps: note.Perhaps, input: note.WithInput}[end]
	for i := first; i < len(w.fn.Sites); i++ {
		site := &w.fn.Sites[i]
		if site.InLoop && (site.Notes[note.Worker] == "" || site.Notes[note.Ends] != "") { // a batch belongs to the worker around it
			notes := map[string]string{}
			maps.Copy(notes, site.Notes) // the catalogue owns the original
			notes[note.Worker], notes[note.Ends] = w.place(s), ends
			site.Notes = notes
		}
	}
}

// ending returns why a loop ends. Any other statement is finished.
func (w *walker) ending(s ast.Stmt) ending {
	switch s := s.(type) {
	case *ast.ForStmt:
		switch {
		case s.Cond == nil:
			return w.exits(s.Body, true, finished)
		case w.asksContext(s.Cond):
			return max(shutdown, w.exits(s.Body, true, finished))
		case w.asksFlag(s.Cond):
			return max(perhaps, w.exits(s.Body, true, finished))
		}
	case *ast.RangeStmt:
		if _, channel := underlying(w.info().TypeOf(s.X)).(*types.Chan); channel {
			return max(w.closing(s.X), w.exits(s.Body, true, finished))
		}
	}
	return finished
}

// closing returns what it means that a channel is closed.
func (w *walker) closing(channel ast.Expr) ending {
	if w.isSignal(channel) {
		return shutdown
	}
	if n := named(elem(w.info().TypeOf(channel))); n != nil && n.Obj().Pkg() != nil {
		if module, ok := w.Catalog.Module(n.Obj().Pkg().Path()); ok && w.Catalog.Acting()[module] {
			return shutdown // a broker's deliveries
		}
	}
	if id, variable := channel.(*ast.Ident); variable && w.ident(id).Kind == Unknown {
		return input // it may carry the results of this call
	}
	return perhaps
}

// exits returns the surest reason for which code leaves its loop. The code runs for the
// given reason. With breaks, a plain break leaves that loop.
func (w *walker) exits(root ast.Node, breaks bool, reason ending) (end ending) {
	ast.Inspect(root, func(n ast.Node) bool {
		if n == root {
			return true
		}
		switch n := n.(type) {
		case *ast.FuncLit:
		case *ast.ReturnStmt:
			if reason == failure && len(n.Results) > 0 && w.isNil(n.Results[len(n.Results)-1]) {
				end = max(end, perhaps) // the error is an expected end
			}
			end = max(end, reason)
		case *ast.BranchStmt:
			if n.Tok == token.GOTO || n.Tok == token.BREAK && (breaks || n.Label != nil) {
				if end = max(end, reason); reason == failure {
					end = max(end, perhaps)
				}
			}
		case *ast.IfStmt:
			end = max(end, w.exits(n.Body, breaks, w.stop(n.Cond, reason, root)))
			if n.Else != nil {
				end = max(end, w.exits(&ast.BlockStmt{List: []ast.Stmt{n.Else}}, breaks, reason))
			}
		case *ast.CommClause:
			end = max(end, w.exits(n, breaks, min(reason, w.signalled(n))))
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			end = max(end, w.exits(n, false, reason))
		default:
			return true
		}
		return false
	})
	return end
}

// stop returns the reason that a condition in a block gives for leaving a loop, or else the outer reason.
func (w *walker) stop(cond ast.Expr, outer ending, block ast.Node) ending {
	if outer == shutdown || w.asksContext(cond) {
		return shutdown
	}
	if yes, _ := w.condition(cond); yes.failed {
		return w.sentinel(cond)
	}
	if not, ok := cond.(*ast.UnaryExpr); ok && not.Op == token.NOT {
		if flag, ok := not.X.(*ast.Ident); ok {
			if channel := w.receivedFrom(flag, block); channel != nil {
				return min(w.closing(channel), perhaps)
			}
			return input
		}
	}
	return outer
}

// sentinel returns what the errors that a condition names say about the end of a loop.
func (w *walker) sentinel(cond ast.Expr) ending {
	end := failure
	for n := range ast.Preorder(cond) {
		id, _ := n.(*ast.Ident)
		v, _ := w.info().Uses[id].(*types.Var)
		switch {
		case v == nil || v.Pkg() == nil || v.Parent() != v.Pkg().Scope():
		case v.Pkg().Path() == "context":
			end = max(end, shutdown)
		case qualified(v) == "io.EOF":
			end = input
		default:
			end = max(end, perhaps)
		}
	}
	return end
}

// receivedFrom returns the channel whose receive sets a flag in a block, or nil.
func (w *walker) receivedFrom(flag *ast.Ident, block ast.Node) ast.Expr {
	for n := range ast.Preorder(block) {
		if s, ok := n.(*ast.AssignStmt); ok && len(s.Lhs) == 2 {
			id, _ := s.Lhs[1].(*ast.Ident)
			if receive, ok := s.Rhs[0].(*ast.UnaryExpr); ok && receive.Op == token.ARROW && id != nil && w.object(id) == w.object(flag) {
				return receive.X
			}
		}
	}
	return nil
}

// asksContext reports whether a condition compares the error of a context.
func (w *walker) asksContext(cond ast.Expr) bool {
	compare, ok := cond.(*ast.BinaryExpr)
	return ok && w.calls(compare.X, "(context.Context).Err")
}

// asksFlag reports whether a condition is an atomic flag, which another goroutine sets.
func (w *walker) asksFlag(cond ast.Expr) bool {
	if not, ok := cond.(*ast.UnaryExpr); ok {
		cond = not.X
	}
	return w.calls(cond, "(*sync/atomic.Bool).Load")
}

func (w *walker) calls(e ast.Expr, function string) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := w.callee(call).(*types.Func)
	return ok && f.FullName() == function
}

// signalled returns the reason that a case of a select gives for leaving a loop.
func (w *walker) signalled(c *ast.CommClause) ending {
	s, ok := c.Comm.(*ast.ExprStmt)
	if !ok {
		return finished
	}
	receive, ok := ast.Unparen(s.X).(*ast.UnaryExpr)
	if !ok {
		return finished
	}
	name := ""
	if n := named(elem(w.info().TypeOf(receive.X))); n != nil {
		name = qualified(n.Obj())
	}
	id, variable := receive.X.(*ast.Ident)
	switch {
	case name == "time.Time":
		return finished
	case name != "os.Signal" && variable && w.ident(id).Kind == Local: // it may say that the work of this call is done
		return perhaps
	}
	return shutdown
}
