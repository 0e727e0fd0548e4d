// This file interprets statements and loops.

package transaction

import "github.com/evctl/evctl/lint/internal/wiring"

// block runs statements in order, and reports whether the path continues after them.
func (r *run) block(statements []wiring.Node) bool {
	for i := range statements {
		if !r.statement(&statements[i]) {
			return false
		}
	}
	return true
}

// statement runs a statement, and reports whether the path continues after it.
// A path also ends when the run has used up its steps.
func (r *run) statement(n *wiring.Node) bool {
	switch n.Op {
	case wiring.Block, wiring.Jumps:
		return r.block(n.Kids)
	case wiring.Branch:
		return r.branchStatement(n)
	case wiring.Loop, wiring.Each:
		r.widenLoopVariables(n)
		return r.either(func() bool { return r.loopBody(n) }, emptyArm)
	case wiring.Return, wiring.Stop:
		if n.Name == wiring.Abort { // c.Abort() skips later handlers, but the function goes on
			return true
		}
		r.leave(n)
		return false
	case wiring.Define:
		r.set(cell{r.top.scope, n.Name}, r.evaluate(n.Operand()))
	case wiring.Assign:
		targets, sources := n.Sides()
		for i, v := range r.evaluateList(sources) {
			r.assign(&targets[i], v)
		}
	default:
		r.evaluate(n)
	}
	return r.hasSteps()
}

// branchStatement runs a branch. The wiring also has defer and go statements as branches.
func (r *run) branchStatement(n *wiring.Node) bool {
	switch n.Name {
	case wiring.Deferred:
		r.top.deferred = append(r.top.deferred, n.Then())
		return true
	case wiring.Go:
		leave := r.startGoroutine()
		defer leave()
	}
	return r.branch(n)
}

// leave records the exit of a return statement. A stop, such as os.Exit, is an exit only if it gives an error.
func (r *run) leave(n *wiring.Node) {
	f := r.top
	e := exit{results: r.evaluateList(n.Kids), failed: n.Name == wiring.Failed}
	if e.failed { // the last result is surely an error, even if its value is unknown
		last := len(e.results) - 1
		e.results[last] = r.newError("", e.results[last])
	}
	e.state = r.stateSince(f.start)
	r.steps += len(e.state.cells) // the copy of the state is charged to the budget
	if reachesCaller := n.Op == wiring.Return || e.failed; reachesCaller {
		f.exits = append(f.exits, e)
	}
}

// widenLoopVariables makes a variable unknown if it holds a constant or nil and the loop assigns it.
// The run executes at most two iterations, and so would miss later values.
func (r *run) widenLoopVariables(loop *wiring.Node) {
	walk(loop, func(n *wiring.Node) {
		if n.Op != wiring.Assign {
			return
		}
		targets, _ := n.Sides()
		for i := range targets {
			if targets[i].Op == wiring.Var {
				r.widen(targets[i].Name)
			}
		}
	})
}

// widen makes a variable unknown if it holds only constants, or only nil.
func (r *run) widen(name string) {
	c, defined := r.variable(name)
	if !defined {
		return
	}
	if r.cells[c].allOf(kindConstant) || r.cells[c].allOf(kindNil) {
		r.set(c, unknown())
	}
}

// loopBody runs the body of a loop. If the body makes the handler's first write, it runs
// a second time, because a refusal in a later iteration would commit that write.
func (r *run) loopBody(loop *wiring.Node) bool {
	iteration := func() bool { return r.block(loop.Kids) }
	wroteBefore := r.request.hasWritten()
	if !iteration() {
		return false
	}
	madeFirstWrite := !wroteBefore && r.request.hasWritten()
	if !madeFirstWrite {
		return true
	}
	if hasLoopAsBody(loop) { // the inner loop has run the body twice already
		return true
	}

	// Only a loop over a collection, without a break or a continue, surely goes on after a write.
	// Any other loop may be a retry, which ends at its first success.
	mayBeRetry := loop.Op == wiring.Loop || rangesOverPlainData(loop)
	wasInRetry := r.request.mayBeInRetry
	r.request.mayBeInRetry = wasInRetry || mayBeRetry
	continues := r.either(iteration, emptyArm)
	r.request.mayBeInRetry = wasInRetry
	return continues
}

// hasLoopAsBody reports whether the body of a range loop is itself a Loop node. The wiring has this form if the body
// may skip code, as with a break or a continue.
func hasLoopAsBody(loop *wiring.Node) bool {
	return loop.Op == wiring.Each && loop.Iteration().Op == wiring.Loop
}

// rangesOverPlainData reports whether a range loop runs over a number or a string, as in for range 3.
func rangesOverPlainData(loop *wiring.Node) bool { return loop.Collection().Sort == wiring.Data }
