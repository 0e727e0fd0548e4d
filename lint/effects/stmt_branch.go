package effects

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
)

// An alternative is one arm of a branch that has yet to be walked.
type alternative struct {
	outcome outcome // the path condition of the arm
	walk    func()  // nil for an empty arm
}

// branch walks each alternative from the current state, and adds a Branch step. The state
// afterwards is the join of the arms that reach their end.
func (w *stmtWalker) branch(alternatives ...alternative) {
	before := w.vars.save()
	var arms []Arm
	var ends []state
	for _, alt := range alternatives {
		w.vars.restore(before)
		w.vars.assumeNonNil(alt.outcome.nonNil)
		var steps []Step
		if alt.walk != nil {
			steps = w.body.collect(alt.walk)
		}
		arms = append(arms, alt.outcome.arm(steps))
		if !endsWithJump(steps) {
			ends = append(ends, w.vars.save())
		}
	}
	w.vars.restore(before) // this state stays if every arm ends with a jump
	w.vars.join(ends...)
	if slices.ContainsFunc(arms, func(arm Arm) bool { return len(arm.Steps) > 0 }) {
		w.body.addStep(Step{Op: Branch, Arms: arms})
	}
}

func (w *stmtWalker) ifStmt(s *ast.IfStmt) {
	w.walk(s.Init)
	w.exprs.walk(s.Cond)
	w.noteFilter(s)
	ifTrue, ifFalse := w.errors.condition(s.Cond)
	walkThen := func() { w.guards.under(s.Cond, true, func() { w.block(s.Body) }) }
	walkElse := func() { w.guards.under(s.Cond, false, func() { w.walk(s.Else) }) }
	w.branch(alternative{ifTrue, walkThen}, alternative{ifFalse, walkElse})
}

// noteFilter adds a site with the note Filters for an if statement that selects the elements of a list, such
// as the rows that were published. The statement must be in a loop, or in a function literal, which a loop may
// call.
//
//	if err == nil { sent = append(sent, row.ID) }
func (w *stmtWalker) noteFilter(s *ast.IfStmt) {
	isLiteral := w.fn.Outer != ""
	mayRepeat := w.body.inLoop() || isLiteral
	if !mayRepeat || !w.body.acceptsHints() {
		return
	}
	if w.appends(s.Body) || w.appends(s.Else) {
		w.body.addNoteSite(w.position(s.Pos()), note.Filters, "true")
	}
}

// appends reports whether a statement is a block that directly contains `x = append(…)`.
func (w *stmtWalker) appends(s ast.Stmt) bool {
	block, ok := s.(*ast.BlockStmt)
	if !ok {
		return false
	}
	return slices.ContainsFunc(block.List, func(s ast.Stmt) bool {
		assign, ok := s.(*ast.AssignStmt)
		if !ok {
			return false
		}
		call, ok := assign.Rhs[0].(*ast.CallExpr)
		return ok && w.callee(call) == types.Universe.Lookup("append")
	})
}

func (w *stmtWalker) typeSwitchStmt(s *ast.TypeSwitchStmt) {
	w.walk(s.Init)
	subject := w.typeSwitchSubject(s)
	noMatch := alternative{} // the path through no clause is kept even if the switch has a default clause
	alternatives := []alternative{noMatch}
	for _, clause := range s.Body.List {
		walkClause := func() {
			if variable := w.info().Implicits[clause]; variable != nil { // the clause's own v of v := x.(type)
				w.vars.setTyped(variable, subject)
			}
			w.list(clause.(*ast.CaseClause).Body)
		}
		alternatives = append(alternatives, alternative{walk: walkClause})
	}
	w.branch(alternatives...)
}

// typeSwitchSubject walks the x of `switch x.(type)` or `switch v := x.(type)`.
func (w *stmtWalker) typeSwitchSubject(s *ast.TypeSwitchStmt) Value {
	for n := range ast.Preorder(s.Assign) {
		if assertion, ok := n.(*ast.TypeAssertExpr); ok {
			return w.exprs.walk(assertion.X)
		}
	}
	return Value{}
}

func (w *stmtWalker) selectStmt(s *ast.SelectStmt) {
	var alternatives []alternative
	for _, stmt := range s.Body.List {
		clause := stmt.(*ast.CommClause)
		walkClause := func() {
			w.walk(clause.Comm)
			w.list(clause.Body)
		}
		alternatives = append(alternatives, alternative{walk: walkClause})
	}
	w.branch(alternatives...)
}
