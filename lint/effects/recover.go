package effects

// This file finds the call sites that run only after a panic.

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"

	"github.com/evctl/evctl/lint/internal/note"
)

// notePanicPath marks the sites from an index on, if the outcome of their condition requires a panic:
//
//	if cause := recover(); cause != nil { alert() }
func (w *walker) notePanicPath(cond ast.Expr, holds bool, from int) {
	if !w.requiresPanic(cond, holds) {
		return
	}
	for i := from; i < len(w.fn.Sites); i++ {
		notes := map[string]string{note.AfterPanic: "yes"}
		maps.Copy(notes, w.fn.Sites[i].Notes) // the catalogue shares its maps
		w.fn.Sites[i].Notes = notes
	}
}

// requiresPanic reports whether a condition has an outcome only after a panic.
// An error may be the alternative to the panic, as in cause != nil || err != nil.
func (w *walker) requiresPanic(cond ast.Expr, holds bool) bool {
	switch e := ast.Unparen(cond).(type) {
	case *ast.Ident: // _, ok := recover().(error)
		return holds && w.isRecovered(e)
	case *ast.UnaryExpr:
		return e.Op == token.NOT && w.requiresPanic(e.X, !holds)
	case *ast.BinaryExpr:
		if e.Op == token.LAND || e.Op == token.LOR {
			return w.operandsRequirePanic(e, holds)
		}
		differs := holds == (e.Op == token.NEQ)
		return differs && (w.isRecoveredAndNil(e.X, e.Y) || w.isRecoveredAndNil(e.Y, e.X))
	}
	return false
}

// operandsRequirePanic is requiresPanic for && and ||.
func (w *walker) operandsRequirePanic(e *ast.BinaryExpr, holds bool) bool {
	left, right := w.requiresPanic(e.X, holds), w.requiresPanic(e.Y, holds)
	bothHaveOutcome := holds == (e.Op == token.LAND)
	switch {
	case bothHaveOutcome:
		return left || right
	case left:
		return right || w.requiresError(e.Y, holds)
	}
	return right && w.requiresError(e.X, holds)
}

// requiresError reports whether a condition has an outcome only after an error.
func (w *walker) requiresError(cond ast.Expr, holds bool) bool {
	ifTrue, ifFalse := w.condition(cond)
	if holds {
		return ifTrue.failed
	}
	return ifFalse.failed
}

func (w *walker) isRecoveredAndNil(value, other ast.Expr) bool {
	return w.isNil(other) && w.isRecovered(value)
}

// isRecovered reports whether an expression is a call of recover, a type assertion on such a call,
// or a local variable that is assigned nothing else.
func (w *walker) isRecovered(e ast.Expr) bool {
	id, isIdent := ast.Unparen(e).(*ast.Ident)
	if !isIdent {
		return w.callsRecover(e)
	}
	variable, isVariable := w.object(id).(*types.Var)
	if !isVariable || variable.Kind() != types.LocalVar || w.declaration == nil {
		return false
	}
	recovered := false
	for n := range ast.Preorder(w.declaration) {
		value := w.assignedValue(n, variable)
		if value == nil {
			continue
		}
		if !w.callsRecover(value) {
			return false
		}
		recovered = true
	}
	return recovered
}

// assignedValue returns the expression that a node assigns to a variable, or nil.
func (w *walker) assignedValue(n ast.Node, variable *types.Var) ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			if id, ok := target.(*ast.Ident); ok && w.object(id) == variable {
				return n.Rhs[min(i, len(n.Rhs)-1)]
			}
		}
	case *ast.ValueSpec:
		for i, id := range n.Names {
			if len(n.Values) > 0 && w.object(id) == variable {
				return n.Values[min(i, len(n.Values)-1)]
			}
		}
	}
	return nil
}

// callsRecover reports whether an expression is recover() or recover().(T).
func (w *walker) callsRecover(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.TypeAssertExpr:
		return w.callsRecover(e.X)
	case *ast.CallExpr:
		return w.callee(e) == types.Universe.Lookup("recover")
	}
	return false
}
