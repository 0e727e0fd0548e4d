package effects

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// statements translates statements into a Block. An absent statement, which is nil, is skipped.
func (w *wirer) statements(list ...ast.Stmt) wiring.Node {
	var nodes []wiring.Node
	for _, s := range list {
		if s != nil {
			nodes = append(nodes, w.statement(s))
		}
	}
	return blockNode(nodes...)
}

func (w *wirer) statement(s ast.Stmt) wiring.Node {
	switch s := s.(type) {
	case *ast.BlockStmt:
		return w.statements(s.List...)
	case *ast.LabeledStmt:
		return w.statement(s.Stmt)
	case *ast.ExprStmt:
		return w.value(s.X)
	case *ast.GoStmt:
		return w.delayedCall(wiring.Go, s.Call)
	case *ast.DeferStmt:
		return w.delayedCall(wiring.Deferred, s.Call)
	case *ast.AssignStmt:
		if s.Tok != token.ASSIGN && s.Tok != token.DEFINE { // x += y
			return w.assignment(s.Lhs, w.opaque(s))
		}
		return w.assignment(s.Lhs, w.values(s.Rhs...)...)
	case *ast.IncDecStmt:
		return w.assignment([]ast.Expr{s.X}, w.opaque(s))
	case *ast.DeclStmt:
		return w.declaration(s.Decl.(*ast.GenDecl))
	case *ast.ReturnStmt:
		return w.returnStmt(s)
	case *ast.IfStmt:
		return w.ifStmt(s)
	case *ast.SwitchStmt:
		return w.switchStmt(s)
	case *ast.TypeSwitchStmt:
		return w.typeSwitchStmt(s)
	case *ast.SelectStmt:
		return w.selectStmt(s)
	case *ast.ForStmt:
		return w.forStmt(s)
	case *ast.RangeStmt:
		return w.rangeStmt(s)
	}
	return w.opaque(s)
}

// delayedCall translates a go or defer statement. The call may or may not have run when the next statement
// starts, so the result is a Branch with an unknown condition, in which only one arm holds the call.
// The kind is wiring.Go or wiring.Deferred, and becomes the name of the Branch.
func (w *wirer) delayedCall(kind string, call *ast.CallExpr) wiring.Node {
	return node(wiring.Branch, kind, opaqueNode(), blockNode(w.value(call)), blockNode())
}

// assignment returns a Block that defines the new variables among the targets, and then assigns the values.
func (w *wirer) assignment(targets []ast.Expr, values ...wiring.Node) wiring.Node {
	var statements, left []wiring.Node
	for _, target := range targets {
		if id, ok := target.(*ast.Ident); ok && w.info().Defs[id] != nil {
			name := w.variable(w.info().Defs[id].Pos())
			statements = append(statements, node(wiring.Define, name, node(wiring.Nil, "")))
		}
		n := w.value(target)
		if _, throughPointer := ast.Unparen(target).(*ast.StarExpr); throughPointer {
			n = opaqueNode(n) // *p = v does not assign to the variable p
		}
		left = append(left, n)
	}
	right := padWithResults(values, len(targets))
	assign := node(wiring.Assign, "", slices.Concat(left, right)...) // two halves of equal length
	return blockNode(append(statements, assign)...)
}

// padWithResults appends Result nodes until there are n values, as for the call in a, err := f().
func padWithResults(values []wiring.Node, n int) []wiring.Node {
	for len(values) < n {
		values = append(values, node(wiring.Result, ""))
	}
	return values
}

// declaration translates the variables of a declaration into assignments.
func (w *wirer) declaration(decl *ast.GenDecl) wiring.Node {
	var assignments []wiring.Node
	for _, spec := range varSpecs(decl) {
		assignments = append(assignments, w.varSpec(spec))
	}
	return blockNode(assignments...)
}

func (w *wirer) varSpec(spec *ast.ValueSpec) wiring.Node {
	var targets []ast.Expr
	values := w.values(spec.Values...)
	for _, name := range spec.Names {
		targets = append(targets, name)
		if len(spec.Values) == 0 {
			values = append(values, w.zero(w.typeOf(name)))
		}
	}
	return w.assignment(targets, values...)
}

// returnStmt translates a return statement. A return of an error gets the name Failed. A return that fails
// the setup of the routes also ends the path for all callers, so it becomes a Stop.
func (w *wirer) returnStmt(s *ast.ReturnStmt) wiring.Node {
	values := w.values(s.Results...)
	if len(s.Results) == 0 { // a bare return gives the named results
		for result := range w.results.Variables() {
			values = append(values, node(wiring.Var, w.variable(result.Pos())))
		}
	}
	results := padWithResults(values, w.results.Len()) // `return f()` has one value for several results
	n := node(wiring.Return, "", results...)
	if w.returnsFailure(results) {
		n.Name = wiring.Failed
	}
	if w.failsSetup(values) {
		n.Op = wiring.Stop
	}
	return n
}

// returnsFailure reports whether the last result of a return statement is taken to be a non-nil error:
// a new error, a sentinel, or an error that is returned under a test such as `if err != nil`.
func (w *wirer) returnsFailure(results []wiring.Node) bool {
	last := w.results.Len() - 1
	if last < 0 || !isError(w.results.At(last).Type()) {
		return false
	}
	err := results[last]
	if isSurelyNonNil := err.Op == wiring.Error; isSurelyNonNil {
		return true
	}
	if !w.onErrorPath || err.Op == wiring.Nil {
		return false
	}
	// A fallback such as `if err != nil { return load(id) }` may succeed, although it is on an error path.
	isFallback := last > 0 && results[0].Op == wiring.Call
	return !isFallback
}

// failsSetup recognises `return nil, err` in the constructor of a router or a handler.
// The program is assumed to serve no request after that error.
func (w *wirer) failsSetup(values []wiring.Node) bool {
	last := len(values) - 1
	hasSeveralValues := len(values) > 1
	fitsSignature := len(values) <= w.results.Len()
	if !hasSeveralValues || !fitsSignature || !isError(w.results.At(last).Type()) {
		return false
	}
	returnsNilAndError := values[0].Op == wiring.Nil && values[last].Op != wiring.Nil
	if !returnsNilAndError {
		return false
	}
	constructed := w.results.At(0).Type()
	return w.shapes.concernsRouting(constructed) && !isRequest(constructed)
}
