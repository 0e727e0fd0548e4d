package effects

// This file finds the call sites that run only after a panic.

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/evctl/evctl/lint/internal/note"
)

// A panicRecorder marks the call sites whose path condition requires a panic:
//
//	if cause := recover(); cause != nil { alert() }
type panicRecorder struct {
	*source
	errors *errorTracker
	fn     *Func
	decl   *ast.FuncDecl // nil in an initializer
}

// mark notes AfterPanic on the sites from an index on, if cond can have the given result only after a panic.
func (r panicRecorder) mark(cond ast.Expr, result bool, from int) {
	if !r.requiresPanic(cond, result) {
		return
	}
	for i := from; i < len(r.fn.Sites); i++ {
		r.fn.Sites[i].setNote(note.AfterPanic, "yes")
	}
}

// requiresPanic reports whether a condition has the given result only after a panic.
// An error may be the alternative to the panic, as in cause != nil || err != nil.
func (r panicRecorder) requiresPanic(cond ast.Expr, result bool) bool {
	switch e := ast.Unparen(cond).(type) {
	case *ast.Ident: // _, ok := recover().(error)
		return result && r.isRecovered(e)
	case *ast.UnaryExpr:
		return e.Op == token.NOT && r.requiresPanic(e.X, !result)
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return r.operandsRequirePanic(e, result)
		}
		operandsDiffer := result == (e.Op == token.NEQ) // cause != nil is true, or cause == nil is false
		return operandsDiffer && r.comparesRecoveredToNil(e)
	}
	return false
}

// operandsRequirePanic is requiresPanic for && and ||. There are two cases:
//   - a && b is true, or a || b is false. Both operands have that result, so one that requires a panic is enough.
//   - Otherwise either operand may have caused the result. One must require a panic, and the other a panic or an error.
func (r panicRecorder) operandsRequirePanic(e *ast.BinaryExpr, result bool) bool {
	leftNeedsPanic := r.requiresPanic(e.X, result)
	rightNeedsPanic := r.requiresPanic(e.Y, result)
	bothHaveResult := result == (e.Op == token.LAND)
	switch {
	case bothHaveResult: // cause != nil && verbose
		return leftNeedsPanic || rightNeedsPanic
	case leftNeedsPanic: // cause != nil || err != nil
		return rightNeedsPanic || r.requiresError(e.Y, result)
	case rightNeedsPanic: // err != nil || cause != nil
		return r.requiresError(e.X, result)
	}
	return false
}

// requiresError reports whether a condition has the given result only after an error.
func (r panicRecorder) requiresError(cond ast.Expr, result bool) bool {
	ifTrue, ifFalse := r.errors.condition(cond)
	if result {
		return ifTrue.failed
	}
	return ifFalse.failed
}

// comparesRecoveredToNil reports whether one operand is nil, and the other is the result of recover.
func (r panicRecorder) comparesRecoveredToNil(e *ast.BinaryExpr) bool {
	return (r.isNil(e.Y) && r.isRecovered(e.X)) || (r.isNil(e.X) && r.isRecovered(e.Y))
}

// isRecovered reports whether an expression is a call of recover, a type assertion on such a call,
// or a local variable that is assigned nothing else.
func (r panicRecorder) isRecovered(e ast.Expr) bool {
	id, isIdent := ast.Unparen(e).(*ast.Ident)
	if !isIdent {
		return r.callsRecover(e)
	}
	variable, isVariable := r.object(id).(*types.Var)
	if !isVariable || variable.Kind() != types.LocalVar || r.decl == nil {
		return false
	}
	recovered := false
	for n := range ast.Preorder(r.decl) {
		value := r.assignedValue(n, variable)
		if value == nil {
			continue
		}
		if !r.callsRecover(value) {
			return false
		}
		recovered = true
	}
	return recovered
}

// assignedValue returns the expression that a node assigns to a variable, or nil.
func (r panicRecorder) assignedValue(n ast.Node, variable *types.Var) ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			if id, ok := target.(*ast.Ident); ok && r.object(id) == variable {
				return n.Rhs[min(i, len(n.Rhs)-1)] // in v, ok := x.(T), one expression gives both values
			}
		}
	case *ast.ValueSpec:
		for i, id := range n.Names {
			if len(n.Values) > 0 && r.object(id) == variable {
				return n.Values[min(i, len(n.Values)-1)]
			}
		}
	}
	return nil
}

// callsRecover reports whether an expression is recover() or recover().(T).
func (r panicRecorder) callsRecover(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.TypeAssertExpr:
		return r.callsRecover(e.X)
	case *ast.CallExpr:
		return r.callee(e) == types.Universe.Lookup("recover")
	}
	return false
}
