package effects

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// noteRetries marks the sites, from first on, that a loop runs again after a
// failure. A loop over items marks none: each turn is another operation.
func (w *walker) noteRetries(loop ast.Stmt, first int) {
	if first == len(w.fn.Sites) {
		return
	}
	body, header := w.countingLoop(loop)
	if body == nil || len(body.List) == 0 {
		return
	}
	retries := slices.ContainsFunc(header, namesAttempts)
	var once []ast.Stmt // what the loop ends with
	for i, s := range body.List {
		for branch, ok := s.(*ast.IfStmt); ok; branch, ok = branch.Else.(*ast.IfStmt) {
			if leavesLoop(branch.Body) {
				once = append(once, branch.Body)
				retries = retries || w.tests(branch.Cond, token.EQL)
			}
			if other, ok := branch.Else.(*ast.BlockStmt); ok && leavesLoop(other) {
				once = append(once, other)
				retries = retries || w.tests(branch.Cond, token.NEQ)
			}
		}
		if leavesLoop(body) && continues(s) && !slices.ContainsFunc(body.List[i+1:], continues) {
			once, retries = append(once, body.List[i+1:]...), true
		}
	}
	if f, ok := loop.(*ast.ForStmt); ok && f.Cond != nil && w.tests(f.Cond, token.NEQ) {
		retries = true
	}
	for i := first; retries && i < len(w.fn.Sites); i++ {
		site := &w.fn.Sites[i]
		if site.InLoop && !slices.ContainsFunc(once, func(s ast.Stmt) bool { return w.covers(s, site) }) {
			notes := map[string]string{note.RetryLoop: "true"}
			maps.Copy(notes, site.Notes) // the catalogue shares its notes
			site.Notes = notes
		}
	}
}

// placeRetries notes the position of each loop that ends on success, on the sites in the loop and in its literals.
func (w *walker) placeRetries(decl *ast.FuncDecl) {
	funcs := []*Func{w.fn}
	for i := len(w.out.Funcs) - 1; i >= 0 && strings.HasPrefix(w.out.Funcs[i].Key, w.fn.Key+"$"); i-- {
		funcs = append(funcs, w.out.Funcs[i])
	}
	for n := range ast.Preorder(decl.Body) { // an inner loop comes later, and wins
		var body *ast.BlockStmt
		switch loop := n.(type) {
		case *ast.ForStmt:
			body = loop.Body
		case *ast.RangeStmt:
			t := w.info().TypeOf(loop.X)
			if _, counts := t.(*types.Basic); counts || isTypeNamed(elem(t), "time", "Duration") {
				body = loop.Body
			}
		}
		if body == nil || !w.endsOnSuccess(body) {
			continue
		}
		at := w.position(n.Pos())
		for _, f := range funcs {
			for i := range f.Sites {
				if site := &f.Sites[i]; w.covers(body, site) {
					notes := map[string]string{}
					maps.Copy(notes, site.Notes) // the catalogue shares its notes
					notes[note.RetryLoop], site.Notes = fmt.Sprint(at.Line, ":", at.Column), notes
				}
			}
		}
	}
}

// endsOnSuccess recognizes `if err == nil { return }`, and `if err != nil { continue }` before a final return or break.
func (w *walker) endsOnSuccess(body *ast.BlockStmt) bool {
	return slices.ContainsFunc(body.List, func(s ast.Stmt) bool {
		test, ok := s.(*ast.IfStmt)
		if !ok {
			return false
		}
		yes, no := w.condition(test.Cond)
		if and, ok := test.Cond.(*ast.BinaryExpr); ok && and.Op == token.LAND { // err == nil && status < 500
			_, no = w.condition(and.X)
		}
		otherwise, _ := test.Else.(*ast.BlockStmt)
		return no.failed && leavesLoop(test.Body) || yes.failed && !leavesLoop(test.Body) && (leavesLoop(body) || otherwise != nil && leavesLoop(otherwise))
	})
}

// countingLoop returns the body and the header of a loop, or nil if the loop
// takes items from a collection or a cursor. A list of delays holds no items.
func (w *walker) countingLoop(loop ast.Stmt) (body *ast.BlockStmt, header []ast.Expr) {
	switch s := loop.(type) {
	case *ast.RangeStmt:
		t := w.info().TypeOf(s.X)
		if t == nil {
			return nil, nil
		}
		if _, counts := t.Underlying().(*types.Basic); counts && !w.takesItems(s.X) {
			return s.Body, []ast.Expr{s.Key, s.X}
		}
		if text(elem(t)) == "time.Duration" {
			return s.Body, nil
		}
	case *ast.ForStmt:
		if !w.takesItems(s.Cond) {
			return s.Body, []ast.Expr{s.Cond}
		}
	}
	return nil, nil
}

// takesItems reports whether a loop's bound is len(items) or cursor.Next().
func (w *walker) takesItems(bound ast.Expr) bool {
	return contains(bound, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return false
		}
		name := nameOf(call.Fun)
		return name == "len" && len(call.Args) == 1 && text(elem(w.info().TypeOf(call.Args[0]))) != "time.Duration" ||
			(name == "Next" || name == "Scan") && !namesAttempts(call)
	})
}

func namesAttempts(e ast.Expr) bool {
	return contains(e, func(n ast.Node) bool {
		id, ok := n.(*ast.Ident)
		if !ok {
			return false
		}
		name := strings.ToLower(id.Name)
		return name == "try" || name == "tries" || strings.Contains(name, "attempt") || strings.Contains(name, "retry") ||
			strings.Contains(name, "retries") || strings.Contains(name, "maxtries") || strings.Contains(name, "backoff")
	})
}

// tests reports whether a condition tests for success (token.EQL) or failure
// (token.NEQ), of an error or of an HTTP status.
func (w *walker) tests(cond ast.Expr, op token.Token) bool {
	e, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	switch {
	case !ok:
		return false
	case e.Op == token.LAND || e.Op == token.LOR:
		return w.tests(e.X, op) || w.tests(e.Y, op)
	case nameOf(e.X) == "StatusCode":
		status := w.info().Types[e.Y].Value
		return status != nil && (e.Op == op && strings.HasPrefix(status.String(), "2") ||
			op == token.EQL && e.Op == token.LSS && status.String() != "200")
	}
	t := w.info().TypeOf(e.X)
	return e.Op == op && t != nil && isError(t) && w.isNil(e.Y)
}

func leavesLoop(b *ast.BlockStmt) bool {
	if len(b.List) == 0 {
		return false
	}
	switch last := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return last.Tok == token.BREAK
	}
	return false
}

func continues(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return false
	}
	return contains(s, func(n ast.Node) bool {
		b, ok := n.(*ast.BranchStmt)
		return ok && b.Tok == token.CONTINUE
	})
}

func contains(root ast.Node, match func(ast.Node) bool) bool {
	if root == nil {
		return false
	}
	for n := range ast.Preorder(root) {
		if match(n) {
			return true
		}
	}
	return false
}

// covers reports whether a site stands inside a statement.
func (w *walker) covers(s ast.Stmt, site *Site) bool {
	from, to, at := w.position(s.Pos()), w.position(s.End()), site.Pos
	return (from.Line < at.Line || from.Line == at.Line && from.Column <= at.Column) &&
		(at.Line < to.Line || at.Line == to.Line && at.Column < to.Column)
}
