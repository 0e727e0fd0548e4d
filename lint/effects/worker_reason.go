package effects

import (
	"go/ast"
	"go/token"
	"go/types"
)

// This file guesses why a loop ends from the condition or the channel that leads to an exit:
//
//	if ctx.Err() != nil { return }      // endsOnShutdown
//	if errors.Is(err, io.EOF) { break } // endsWithInput
//	if err != nil { return err }        // endsOnError
//
// The reasons are ordered (see loopEnd), so min and max choose between two of them.

// reasonOfCondition returns why the loop ends if the exit is inside `if cond {…}`. The if statement is part of
// block, and outer is the reason that the enclosing conditions suggest. If cond suggests no reason, the result
// is outer. An exit that needs a shutdown cannot end the loop earlier, whatever its other conditions are.
func (r workerRecorder) reasonOfCondition(cond ast.Expr, block ast.Node, outer loopEnd) loopEnd {
	if outer == endsOnShutdown || r.testsContext(cond) {
		return endsOnShutdown
	}
	if ifTrue, _ := r.errors.condition(cond); ifTrue.failed {
		return r.reasonOfError(cond)
	}
	flag := negatedIdent(cond)
	if flag == nil {
		return outer
	}
	if channel := r.channelOfFlag(flag, block); channel != nil { // if !ok
		// A test for a closed channel may always mean shutdown, so min lowers endsWithInput to endsAmbiguously.
		return min(r.reasonOfClose(channel), endsAmbiguously)
	}
	return endsWithInput // if !more
}

// negatedIdent returns the x of !x, or nil.
func negatedIdent(e ast.Expr) *ast.Ident {
	not, ok := e.(*ast.UnaryExpr)
	if !ok || not.Op != token.NOT {
		return nil
	}
	id, _ := not.X.(*ast.Ident)
	return id
}

// reasonOfError returns the reason that the sentinel errors in a condition suggest, such as io.EOF.
func (r workerRecorder) reasonOfError(cond ast.Expr) loopEnd {
	end := endsOnError
	for n := range ast.Preorder(cond) {
		id, _ := n.(*ast.Ident)
		sentinel, ok := r.info().Uses[id].(*types.Var)
		if !ok || !isGlobal(sentinel) {
			continue
		}
		switch {
		case pkgPath(sentinel) == "context": // context.Canceled
			end = max(end, endsOnShutdown)
		case qualified(sentinel) == "io.EOF":
			end = max(end, endsWithInput)
		default: // such as net.ErrClosed
			end = max(end, endsAmbiguously)
		}
	}
	return end
}

// channelOfFlag returns the channel of `v, flag := <-channel` in a block, or nil.
func (r workerRecorder) channelOfFlag(flag *ast.Ident, block ast.Node) ast.Expr {
	for n := range ast.Preorder(block) {
		s, ok := n.(*ast.AssignStmt)
		if !ok || len(s.Lhs) != 2 {
			continue
		}
		receive, ok := s.Rhs[0].(*ast.UnaryExpr)
		if !ok || receive.Op != token.ARROW {
			continue
		}
		if assignedFlag, ok := s.Lhs[1].(*ast.Ident); ok && r.object(assignedFlag) == r.object(flag) {
			return receive.X
		}
	}
	return nil
}

// reasonOfClose returns the reason for a loop that ends because a channel is closed.
func (r workerRecorder) reasonOfClose(channel ast.Expr) loopEnd {
	if r.isTimerOrDone(channel) || r.carriesDeliveries(channel) {
		return endsOnShutdown
	}
	if r.isVariableOfKind(channel, Unknown) {
		return endsWithInput // a local channel of unknown origin, which may stream the results of one library call
	}
	return endsAmbiguously
}

// carriesDeliveries reports whether the elements of a channel have a type of a broker's client, such as
// amqp.Delivery. The type of any catalogued module that writes, publishes or consumes counts.
func (r workerRecorder) carriesDeliveries(channel ast.Expr) bool {
	n := named(elem(r.typeOf(channel)))
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	module, ok := r.libs.catalog.Module(pkgPath(n.Obj()))
	return ok && r.libs.catalog.Acting()[module]
}

// reasonOfCase returns the meaning of an exit in a case of a select. Only a case that
// discards its value, `case <-channel:`, can wait for shutdown.
func (r workerRecorder) reasonOfCase(clause *ast.CommClause) loopEnd {
	s, ok := clause.Comm.(*ast.ExprStmt)
	if !ok {
		return endsNormally
	}
	receive, ok := ast.Unparen(s.X).(*ast.UnaryExpr)
	if !ok {
		return endsNormally
	}
	elemType := elem(r.typeOf(receive.X))
	switch {
	case isTypeNamed(elemType, "time", "Time"): // a timeout
		return endsNormally
	case isTypeNamed(elemType, "os", "Signal"):
		return endsOnShutdown
	case r.isVariableOfKind(receive.X, Local): // a channel that the function made may announce the end of its own work
		return endsAmbiguously
	}
	return endsOnShutdown // any other channel, such as ctx.Done() or s.stop, is taken for a stop channel
}

// isVariableOfKind reports whether an expression is an identifier whose abstract value has the given kind.
// An identifier that names no variable has the kind Unknown.
func (r workerRecorder) isVariableOfKind(e ast.Expr, kind Kind) bool {
	id, ok := e.(*ast.Ident)
	if !ok {
		return false
	}
	var v Value
	if variable, ok := r.object(id).(*types.Var); ok {
		v = r.vars.valueOf(variable)
	}
	return v.Kind == kind
}

// testsContext recognizes a comparison with ctx.Err() on its left side, such as ctx.Err() != nil.
func (r workerRecorder) testsContext(cond ast.Expr) bool {
	comparison, ok := cond.(*ast.BinaryExpr)
	return ok && r.isCallOf(comparison.X, "(context.Context).Err")
}

// testsAtomicFlag recognizes running.Load() and !stopped.Load(), for flags that another goroutine sets.
func (r workerRecorder) testsAtomicFlag(cond ast.Expr) bool {
	if not, ok := cond.(*ast.UnaryExpr); ok {
		cond = not.X
	}
	return r.isCallOf(cond, "(*sync/atomic.Bool).Load")
}

func (r workerRecorder) isCallOf(e ast.Expr, fullName string) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	f, ok := r.callee(call).(*types.Func)
	return ok && f.FullName() == fullName
}
