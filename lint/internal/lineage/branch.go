package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// This file walks if, switch and select statements, and joins the variables of their arms.
//
// b.vars maps each variable to the node of its current value, and is nil in unreachable code.
// A Choice node records the condition of a statement (choice.go). A guard is a condition
// such as kind == "paid" that is known to hold within an arm (guard.go).

func (b *builder) ifStmt(s *ast.IfStmt) {
	b.statement(s.Init)
	condition := b.value(s.Cond)
	choice := b.beginChoice(condition)
	test := b.emptinessTest(s.Cond)
	const conditionIsFalse = false

	varsBefore := maps.Clone(b.vars)
	b.thenArm(s, test)
	afterThen := b.vars
	b.vars = varsBefore
	if s.Else != nil {
		b.guarded(b.implied(s.Cond, conditionIsFalse), func() { b.statement(s.Else) })
	}
	if !afterThen.reachable() { // the first arm has returned or jumped, so the condition is false from here on
		b.assume(b.implied(s.Cond, conditionIsFalse))
	}

	// A variable now has the value from one of the arms. Default also says that an empty value may be gone.
	op := Either
	mayReplaceEmpty := test.subject != nil && mentions(s.Body, test.subject) // if key == "" { key = newKey() }
	if mayReplaceEmpty {
		op = Default
	}
	b.vars = b.join(op, afterThen, b.vars)
	b.endChoice(choice)
	if testsError := b.graph[condition].Text == Failure; testsError {
		// endChoice extends a Choice to the end of the function if the count of returns has grown. The return in
		// `if err != nil { return err }` must not extend the Choice of an enclosing statement, so it is not counted.
		b.fn.returns = choice.returnsBefore
	}
}

// thenArm walks the first arm of an if statement. While it does so, the function's state tells the return
// statements whether the arm handles an error (err != nil) or an empty value (x == ""), and so is no ordinary path.
func (b *builder) thenArm(s *ast.IfStmt, test emptinessTest) {
	f := b.fn
	outer := f.branch
	if test.subject != nil {
		testsError := isError(b.Info.TypeOf(test.subject))
		switch {
		case testsError && !test.trueIfEmpty:
			f.branch.handlesError = true
		case !testsError && test.trueIfEmpty:
			f.branch.handlesEmpty = true
		}
	}
	const conditionIsTrue = true
	b.guarded(b.implied(s.Cond, conditionIsTrue), func() { b.statements(s.Body.List) })
	f.branch = outer
}

// An emptinessTest is a condition such as x == "", x != nil or len(x) > 0.
type emptinessTest struct {
	subject     ast.Expr // x; nil if the condition is no such test
	trueIfEmpty bool
}

// emptinessTest recognises the test in a condition. Of a && b and a || b, only b counts.
func (s *Source) emptinessTest(condition ast.Expr) emptinessTest {
	e, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	if !ok {
		return emptinessTest{}
	}
	if e.Op == token.LAND || e.Op == token.LOR {
		return s.emptinessTest(e.Y)
	}
	right := s.Info.Types[e.Y]
	rightIs := func(literal string) bool { return right.Value != nil && right.Value.String() == literal }
	if measured := s.lenArgument(e.X); measured != nil && rightIs("0") {
		return emptinessTest{subject: measured, trueIfEmpty: e.Op == token.EQL}
	}
	if right.IsNil() || rightIs(`""`) {
		return emptinessTest{subject: e.X, trueIfEmpty: e.Op == token.EQL}
	}
	return emptinessTest{}
}

// lenArgument returns x of the expression len(x), or nil.
func (s *Source) lenArgument(e ast.Expr) ast.Expr {
	call, ok := e.(*ast.CallExpr)
	if ok && len(call.Args) == 1 && s.object(call.Fun) == types.Universe.Lookup("len") {
		return call.Args[0]
	}
	return nil
}

// mentions reports whether some code contains an identifier with the last name of an expression, such as Key for req.Key.
func mentions(code ast.Node, e ast.Expr) bool {
	if star, ok := e.(*ast.StarExpr); ok {
		e = star.X
	}
	name := LastName(e)
	for n := range ast.Preorder(code) {
		if id, ok := n.(*ast.Ident); ok && id.Name == name {
			return true
		}
	}
	return false
}

// noTag stands for the node of the tag in a switch without a tag, and in a select.
const noTag = -1

// clauses walks the body of a switch or a select. The subject is the tag or x.(type), and may be nil.
func (b *builder) clauses(body *ast.BlockStmt, subject ast.Expr) {
	tag := noTag
	condition := zero
	if subject != nil {
		tag = b.value(subject)
		condition = tag
	}
	choice := b.beginChoice(condition)
	varsBefore := b.vars
	outerJumps := b.jumps
	b.jumps = nil        // collects the variables of each path that leaves this statement, for the join below
	var fallen variables // the variables at the fallthrough of the previous clause; nil without one
	for _, clause := range body.List {
		b.vars = b.join(Either, maps.Clone(varsBefore), fallen)
		switch c := clause.(type) {
		case *ast.CaseClause:
			b.defineClauseVariable(c, subject, tag)
			b.addConditions(choice, b.values(c.List, len(c.List)))
			var guards []guard
			if !fallen.reachable() { // after fallthrough, the body runs although its case has not matched
				guards = b.caseGuards(c, tag)
			}
			b.guarded(guards, func() { b.statements(c.Body) })
			fallen = nil
			if fallsThrough(c) { // the path goes on in the next clause, and not after the statement
				fallen, b.vars = b.vars, nil
			}
		case *ast.CommClause:
			b.statement(c.Comm)
			b.within(Block, func() { b.statements(c.Body) })
		}
		b.jumps = append(b.jumps, b.vars) // the end of a clause is like a break
	}
	if !alwaysRunsClause(body) {
		b.jumps = append(b.jumps, varsBefore)
	}
	b.vars = b.join(Either, b.jumps...)
	b.jumps = outerJumps
	b.endChoice(choice)
}

// alwaysRunsClause reports whether a body belongs to a switch with a default, or to a select, which waits for a clause.
func alwaysRunsClause(body *ast.BlockStmt) bool {
	return slices.ContainsFunc(body.List, func(clause ast.Stmt) bool {
		c, inSwitch := clause.(*ast.CaseClause)
		return !inSwitch || c.List == nil
	})
}

// defineClauseVariable defines v in a clause of `switch v := x.(type)`.
func (b *builder) defineClauseVariable(clause *ast.CaseClause, subject ast.Expr, tag int) {
	v := b.Info.Implicits[clause]
	if v == nil {
		return
	}
	b.vars[v] = tag
	if isReference(v.Type()) {
		b.pointsTo[v] = b.referent(subject)
	}
}

func fallsThrough(clause *ast.CaseClause) bool {
	return slices.ContainsFunc(clause.Body, func(s ast.Stmt) bool {
		branch, ok := s.(*ast.BranchStmt)
		return ok && branch.Tok == token.FALLTHROUGH
	})
}
