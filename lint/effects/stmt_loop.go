package effects

import (
	"go/ast"
	"go/token"

	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file turns loops, break and continue into steps.

func (w *stmtWalker) forStmt(s *ast.ForStmt) {
	first := w.body.nextSite()
	w.walk(s.Init)
	w.loop(func() {
		if s.Cond != nil {
			w.exprs.walk(s.Cond)
		}
		w.block(s.Body)
		w.walk(s.Post)
	})
	w.classifyLoop(s, first)
}

func (w *stmtWalker) rangeStmt(s *ast.RangeStmt) {
	first := w.body.nextSite()
	collection := w.exprs.walk(s.X)
	// The key and the value share one abstract value, which derives from the collection. Unless it is
	// received from a channel, the value is marked as an element, like x[i].
	item := Value{Kind: Local, Text: w.place(s.X), Parts: []Value{collection}}
	if isChan(w.typeOf(s.X)) {
		w.channels.await(s.X, s.X.Pos())
	} else {
		item.Text = valueflow.Element + item.Text
	}
	for _, target := range []ast.Expr{s.Key, s.Value} {
		if id, ok := target.(*ast.Ident); ok && !isBlank(id) {
			w.vars.set(w.object(id), item)
		}
	}
	w.loop(func() {
		if usesItem := s.Key != nil; usesItem { // unlike `for range c`, which only waits
			w.channels.receive(s.X, collection)
		}
		w.block(s.Body)
	})
	w.classifyLoop(s, first)
}

// loop walks one iteration and adds a Loop step. The state afterwards is the join of the
// states after one iteration and after none.
func (w *stmtWalker) loop(walkIteration func()) {
	before := w.vars.save()
	w.body.loops++
	steps := w.body.collect(walkIteration)
	w.body.loops--
	w.vars.join(w.vars.save(), before)
	w.body.addNested(Loop, steps)
}

// classifyLoop notes on the sites of a loop, from index first on, whether the loop
// retries an operation or runs until shutdown.
func (w *stmtWalker) classifyLoop(loop ast.Stmt, first int) {
	sites := w.body.sitesFrom(first)
	if len(sites) > 0 {
		w.retries.noteLoop(loop, sites)
		w.workers.noteLoop(loop, sites)
	}
}

// branchStmt adds a Leave step for a continue, and for a break that leaves a loop.
// A break that only leaves a switch is ignored, as if the rest of its clause ran.
// Labels are not resolved, so a break with a label is taken to leave the innermost loop.
func (w *stmtWalker) branchStmt(s *ast.BranchStmt) {
	switch s.Tok {
	case token.CONTINUE:
		if w.body.inLoop() {
			w.body.addStep(Step{Op: Leave})
		}
	case token.BREAK:
		if s.Label != nil || w.breaksLoop {
			w.body.addStep(Step{Op: Leave, Breaks: true})
		}
	}
}
