package effects

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
)

// A retryRecorder marks the sites that a loop runs again after a failure:
//
//	for attempt := range 3 {
//		if err = charge(); err == nil {
//			break
//		}
//	}
//
// The recorder writes the note RetryLoop in two passes, with different tests:
//
//  1. During the walk, noteLoop writes retryLoopWithoutPosition in every loop that looks like a retry.
//  2. After the walk, notePositions writes the loop's "line:column" in every loop that surely ends on success.
//
// Most readers only ask whether the note is set. With the position, lint/internal/facts
// can also count the attempts of the loop.
type retryRecorder struct {
	*source
	errors *errorTracker
}

// retryLoopWithoutPosition is the note RetryLoop of a site whose loop only looks like a retry.
const retryLoopWithoutPosition = "true"

// noteLoop marks the sites of a retry loop. A loop over items is no retry loop, because each
// iteration is another operation.
func (r retryRecorder) noteLoop(stmt ast.Stmt, sites []*Site) {
	loop := r.countingLoop(stmt)
	if loop == nil || len(loop.body.List) == 0 {
		return
	}
	exitArms, exitsOnSuccess := r.exitArms(loop.body)
	tail, repeatsOnlyByContinue := tailAfterContinue(loop.body)
	isNamedRetry := slices.ContainsFunc(loop.header, mentionsAttempts)
	isRetry := isNamedRetry || exitsOnSuccess || repeatsOnlyByContinue || r.runsWhileFailing(stmt)
	if !isRetry {
		return
	}
	runOnce := slices.Concat(exitArms, tail) // these statements end the loop, so their sites are not retried
	for _, site := range sites {
		containsSite := func(s ast.Stmt) bool { return r.containsSite(s, site) }
		isRetried := site.InLoop && !slices.ContainsFunc(runOnce, containsSite) // the sites include the loop's init
		if isRetried {
			site.setDefaultNote(note.RetryLoop, retryLoopWithoutPosition)
		}
	}
}

// exitArms returns the arms of a loop body's if statements that leave the loop, and
// whether one of these arms is taken on success.
func (r retryRecorder) exitArms(body *ast.BlockStmt) (arms []ast.Stmt, onSuccess bool) {
	for _, s := range body.List {
		for _, test := range ifChain(s) {
			if leavesLoop(test.Body) {
				arms = append(arms, test.Body)
				onSuccess = onSuccess || r.testsResult(test.Cond, forSuccess)
			}
			if elseLeavesLoop(test) {
				arms = append(arms, test.Else)
				onSuccess = onSuccess || r.testsResult(test.Cond, forFailure)
			}
		}
	}
	return arms, onSuccess
}

// tailAfterContinue returns the statements after the last continue of a loop body that ends
// with a return or break. Such a loop repeats only by continue, so the tail runs once:
//
//	for { if charge() != nil { continue }; notify(); return }
func tailAfterContinue(body *ast.BlockStmt) (tail []ast.Stmt, ok bool) {
	if !leavesLoop(body) {
		return nil, false
	}
	for i, s := range slices.Backward(body.List) {
		if mayContinue(s) {
			return body.List[i+1:], true
		}
	}
	return nil, false
}

// mayContinue reports whether a statement contains a continue and is not itself a loop.
func mayContinue(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return false
	}
	return containsNode(s, func(b *ast.BranchStmt) bool { return b.Tok == token.CONTINUE })
}

// runsWhileFailing recognizes `for err != nil { … }`.
func (r retryRecorder) runsWhileFailing(s ast.Stmt) bool {
	loop, ok := s.(*ast.ForStmt)
	return ok && loop.Cond != nil && r.testsResult(loop.Cond, forFailure)
}

// A retryTest is the kind of test to look for in a condition.
type retryTest int

const (
	forSuccess retryTest = iota // err == nil, or resp.StatusCode == 200
	forFailure                  // err != nil, or resp.StatusCode != 200
)

// operator returns the operator with which the test compares to nil or to a successful status.
func (t retryTest) operator() token.Token {
	if t == forSuccess {
		return token.EQL
	}
	return token.NEQ
}

// testsResult reports whether a condition contains the wanted kind of test, on an error or an HTTP status.
func (r retryRecorder) testsResult(cond ast.Expr, want retryTest) bool {
	e, ok := ast.Unparen(cond).(*ast.BinaryExpr)
	switch {
	case !ok:
		return false
	case e.Op == token.LAND || e.Op == token.LOR:
		return r.testsResult(e.X, want) || r.testsResult(e.Y, want)
	case lineage.LastName(e.X) == "StatusCode":
		return r.testsStatus(e, want)
	}
	return e.Op == want.operator() && isError(r.typeOf(e.X)) && r.isNil(e.Y)
}

// testsStatus recognizes resp.StatusCode == 200, its negation, and resp.StatusCode < 500.
func (r retryRecorder) testsStatus(e *ast.BinaryExpr, want retryTest) bool {
	status := r.constantOf(e.Y)
	if status == nil {
		return false
	}
	if e.Op == token.LSS {
		// A status below a bound such as 500 means success, but a status below 200 does not.
		return want == forSuccess && status.String() != "200"
	}
	is2xx := strings.HasPrefix(status.String(), "2")
	return e.Op == want.operator() && is2xx
}

// notePositions finds each loop that ends on success, and writes its position into the RetryLoop note of the sites
// within the loop. funcs holds a declaration and its literals. An inner loop overwrites the note of an outer loop.
func (r retryRecorder) notePositions(declBody *ast.BlockStmt, funcs []*Func) {
	for n := range ast.Preorder(declBody) {
		body := r.repeatedBody(n)
		if body == nil {
			continue
		}
		endsOnSuccess := func(s ast.Stmt) bool { return r.endsOnSuccess(body, s) }
		if slices.ContainsFunc(body.List, endsOnSuccess) {
			r.notePosition(r.position(n.Pos()), body, funcs)
		}
	}
}

// notePosition writes the position of one loop into the notes of the sites in its body.
func (r retryRecorder) notePosition(loop evctl.Position, body *ast.BlockStmt, funcs []*Func) {
	for _, f := range funcs {
		for i := range f.Sites {
			if site := &f.Sites[i]; r.containsSite(body, site) {
				site.setNote(note.RetryLoop, fmt.Sprintf("%d:%d", loop.Line, loop.Column))
			}
		}
	}
}

// repeatedBody returns the body of a for loop, or of a range over a number or over delays.
// For any other node, it returns nil. Unlike countingLoop, it accepts a bound such as len(hosts),
// because a loop that ends on success repeats one operation whatever its bound is.
func (r retryRecorder) repeatedBody(n ast.Node) *ast.BlockStmt {
	switch loop := n.(type) {
	case *ast.ForStmt:
		return loop.Body
	case *ast.RangeStmt:
		t := r.typeOf(loop.X)
		if _, isNumber := t.(*types.Basic); isNumber || isTypeNamed(elem(t), "time", "Duration") {
			return loop.Body
		}
	}
	return nil
}

// endsOnSuccess reports whether a statement of a loop's body ends the loop on success:
//
//	if err == nil { return }
//	if err != nil { continue }; return
//	if err != nil { wait() } else { break }
func (r retryRecorder) endsOnSuccess(loopBody *ast.BlockStmt, s ast.Stmt) bool {
	test, ok := s.(*ast.IfStmt)
	if !ok {
		return false
	}
	ifTrue, ifFalse := r.errors.condition(test.Cond)
	// In err == nil && status < 500, the right operand only narrows what a success is. That the whole
	// condition is false proves no error, so the left operand decides.
	if and, ok := test.Cond.(*ast.BinaryExpr); ok && and.Op == token.LAND {
		_, ifFalse = r.errors.condition(and.X)
	}
	if leavesLoop(test.Body) { // the loop goes on only if the condition is false, and that must mean an error
		return ifFalse.failed
	}
	// The if statement handles the error, so a success takes the else arm or reaches the end of the loop's body.
	successLeavesLoop := leavesLoop(loopBody) || elseLeavesLoop(test)
	return ifTrue.failed && successLeavesLoop
}

func elseLeavesLoop(test *ast.IfStmt) bool {
	block, ok := test.Else.(*ast.BlockStmt)
	return ok && leavesLoop(block)
}

// containsSite reports whether a site lies within a statement of the same file.
func (r retryRecorder) containsSite(s ast.Stmt, site *Site) bool {
	return !isBefore(site.Pos, r.position(s.Pos())) && isBefore(site.Pos, r.position(s.End()))
}

func isBefore(a, b evctl.Position) bool {
	if a.Line != b.Line {
		return a.Line < b.Line
	}
	return a.Column < b.Column
}
