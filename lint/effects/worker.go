package effects

import (
	"go/ast"
	"go/token"

	"github.com/evctl/evctl/lint/internal/note"
)

// A loopEnd is a reason why a loop ends. A greater value suggests more strongly that the loop is an ordinary,
// finite loop, and not a worker that runs until shutdown. One ordinary exit makes the whole loop ordinary, so
// the reason of a loop is the greatest reason among its exits.
type loopEnd int

const (
	endsNever       loopEnd = iota // the loop has no exit
	endsOnError                    // any error, which may be the end of the input
	endsOnShutdown                 // a cancelled context, an OS signal or a stop channel
	endsAmbiguously                // a closed channel or a flag, which may mean shutdown or the end of the input
	endsWithInput                  // io.EOF, or a result such as "more"
	endsNormally                   // any other reason
)

// endsNote returns the value of the note Ends. The value is empty for a loop that surely runs until shutdown.
func (e loopEnd) endsNote() string {
	switch e {
	case endsOnError, endsAmbiguously:
		return note.Perhaps
	case endsWithInput:
		return note.WithInput
	}
	return ""
}

// A workerRecorder marks the sites in a worker loop, which may run until shutdown:
//
//	for {
//		select {
//		case <-ctx.Done():
//			return
//		case job := <-jobs:
//			handle(job)
//		}
//	}
type workerRecorder struct {
	*source
	libs   *libraries
	errors *errorTracker
	vars   *variables
}

// noteLoop marks the sites of a loop that may be a worker loop. The note Worker holds the loop's
// position, and the note Ends says why the loop may stop before shutdown.
func (r workerRecorder) noteLoop(loop ast.Stmt, sites []*Site) {
	end := r.endOf(loop)
	if end == endsNormally {
		return
	}
	for _, site := range sites {
		// Inner loops are marked first. A site keeps the notes of an endless inner loop. An inner
		// loop that may end only handles one batch, so this loop replaces its notes.
		isInEndlessLoop := site.Notes[note.Worker] != "" && site.Notes[note.Ends] == ""
		if site.InLoop && !isInEndlessLoop {
			site.setNote(note.Worker, r.place(loop))
			site.setNote(note.Ends, end.endsNote())
		}
	}
}

// endOf returns the greatest loopEnd among the header of a loop and the exits in its body.
func (r workerRecorder) endOf(loop ast.Stmt) loopEnd {
	inBody := exitContext{reason: endsNormally, breakLeavesLoop: true}
	switch loop := loop.(type) {
	case *ast.ForStmt:
		switch {
		case loop.Cond == nil: // for {…}
			return r.exits(loop.Body, inBody)
		case r.testsContext(loop.Cond): // for ctx.Err() == nil {…}
			return max(endsOnShutdown, r.exits(loop.Body, inBody))
		case r.testsAtomicFlag(loop.Cond): // for running.Load() {…}
			return max(endsAmbiguously, r.exits(loop.Body, inBody))
		}
	case *ast.RangeStmt:
		if isChan(r.typeOf(loop.X)) {
			return max(r.reasonOfClose(loop.X), r.exits(loop.Body, inBody))
		}
	}
	return endsNormally
}

// An exitContext describes the conditions and statements that enclose a point in the body of a loop.
type exitContext struct {
	reason          loopEnd // why the loop ends if a return or break stands at this point
	breakLeavesLoop bool    // false within a nested loop, switch or select
}

func (c exitContext) withReason(reason loopEnd) exitContext {
	c.reason = reason
	return c
}

// exits returns the greatest loopEnd among the statements below root that leave the loop.
func (r workerRecorder) exits(root ast.Node, c exitContext) loopEnd {
	greatest := endsNever
	ast.Inspect(root, func(n ast.Node) bool {
		if n == root {
			return true
		}
		end, isJudged := r.exitsOfNode(n, root, c)
		greatest = max(greatest, end)
		return !isJudged
	})
	return greatest
}

// exitsOfNode returns the greatest loopEnd of a node that is an exit, or that changes the context of the exits
// within it. For any other node, isJudged is false, and the caller must search the node's children.
func (r workerRecorder) exitsOfNode(n, block ast.Node, c exitContext) (end loopEnd, isJudged bool) {
	switch n := n.(type) {
	case *ast.FuncLit: // its returns do not leave the loop
		return endsNever, true
	case *ast.ReturnStmt:
		return r.reasonOfReturn(n, c), true
	case *ast.BranchStmt:
		return reasonOfJump(n, c), true
	case *ast.IfStmt:
		return r.exitsOfIf(n, block, c), true
	case *ast.CommClause:
		reason := min(c.reason, r.reasonOfCase(n)) // the exit needs both conditions, so the lesser reason counts
		return r.exits(n, c.withReason(reason)), true
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		return r.exits(n, exitContext{reason: c.reason, breakLeavesLoop: false}), true
	}
	return endsNever, false
}

// exitsOfIf is exits for an if statement within a block.
func (r workerRecorder) exitsOfIf(s *ast.IfStmt, block ast.Node, c exitContext) loopEnd {
	reason := r.reasonOfCondition(s.Cond, block, c.reason)
	end := r.exits(s.Body, c.withReason(reason))
	if s.Else == nil {
		return end
	}
	// The method exits looks only below its root, so an `else if` needs a block around it.
	elseBlock := &ast.BlockStmt{List: []ast.Stmt{s.Else}}
	return max(end, r.exits(elseBlock, c))
}

// reasonOfReturn returns the reason of a return statement. Code that drops the error has
// expected it, so the error may mean shutdown or the end of the input:
//
//	if err != nil { return nil }
func (r workerRecorder) reasonOfReturn(s *ast.ReturnStmt, c exitContext) loopEnd {
	returnsNil := len(s.Results) > 0 && r.isNil(s.Results[len(s.Results)-1])
	if c.reason == endsOnError && returnsNil {
		return endsAmbiguously
	}
	return c.reason
}

// reasonOfJump returns the reason of a branch statement, or endsNever if the statement stays in the loop.
// Labels are not resolved, so each goto and each break with a label is taken to leave the loop.
// A break or goto after an error drops the error, as in reasonOfReturn.
func reasonOfJump(s *ast.BranchStmt, c exitContext) loopEnd {
	leavesByBreak := s.Tok == token.BREAK && (c.breakLeavesLoop || s.Label != nil)
	leaves := leavesByBreak || s.Tok == token.GOTO
	switch {
	case !leaves:
		return endsNever
	case c.reason == endsOnError:
		return endsAmbiguously
	}
	return c.reason
}
