package effects

import (
	"go/ast"
	"go/token"
	"go/types"
)

// An outcome holds the facts about errors that follow from one result of a condition. The zero outcome holds
// no facts. Sites are indexes into [Func.Sites]. If err comes from site 1, then:
//
//	if err != nil {
//		// failedSites is [1]
//	} else {
//		// succeeded and spared are [1]
//	}
type outcome struct {
	failed      bool           // some operation failed
	failedSites []int          // the sites that failed, as far as known
	unproved    []int          // the sites whose error is tested by a predicate of unknown meaning
	succeeded   []int          // the sites that have surely not failed
	spared      []int          // the sites that succeeded, or failed with an error that the condition names
	nonNil      []types.Object // the error variables that are not nil
}

// and returns the facts that hold if both outcomes hold.
func (o outcome) and(p outcome) outcome {
	return outcome{
		failed:      o.failed || p.failed,
		failedSites: union(o.failedSites, p.failedSites),
		unproved:    union(o.unproved, p.unproved),
		succeeded:   union(o.succeeded, p.succeeded),
		spared:      union(o.spared, p.spared),
		nonNil:      union(o.nonNil, p.nonNil),
	}
}

// or returns the facts that hold if at least one outcome holds. A sure fact must be in both outcomes. The failed
// sites are only candidates: under `errA != nil || errB != nil`, the sites of both errors are listed.
func (o outcome) or(p outcome) outcome {
	either := outcome{
		unproved:  union(o.unproved, p.unproved),
		succeeded: intersection(o.succeeded, p.succeeded),
		spared:    intersection(o.spared, p.spared),
		nonNil:    intersection(o.nonNil, p.nonNil),
	}
	if o.failed && p.failed {
		either.failed = true
		either.failedSites = union(o.failedSites, p.failedSites)
	}
	return either
}

// arm returns the arm that runs the steps under the outcome. In a failed outcome, the unproved sites are
// guessed to have failed too. A site that another test proves to have failed is no longer unproved.
func (o outcome) arm(steps []Step) Arm {
	arm := Arm{
		Error:     o.failed,
		Unproved:  difference(o.unproved, o.failedSites),
		Succeeded: o.succeeded,
		Spared:    o.spared,
		Steps:     steps,
	}
	if o.failed {
		arm.Failed = union(o.failedSites, o.unproved)
	}
	return arm
}

// condition returns the two outcomes of a condition, which must have been walked.
func (t *errorTracker) condition(e ast.Expr) (ifTrue, ifFalse outcome) {
	switch e := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			operandTrue, operandFalse := t.condition(e.X)
			return operandFalse, operandTrue
		}
	case *ast.BinaryExpr:
		return t.binaryCondition(e)
	case *ast.CallExpr:
		return t.predicateCall(e)
	}
	return outcome{}, outcome{}
}

func (t *errorTracker) binaryCondition(e *ast.BinaryExpr) (ifTrue, ifFalse outcome) {
	switch e.Op {
	case token.LAND, token.LOR:
		leftTrue, leftFalse := t.condition(e.X)
		rightTrue, rightFalse := t.condition(e.Y)
		if e.Op == token.LAND {
			return leftTrue.and(rightTrue), leftFalse.or(rightFalse)
		}
		return leftTrue.or(rightTrue), leftFalse.and(rightFalse)
	case token.EQL, token.NEQ:
		return t.comparison(e)
	}
	return outcome{}, outcome{}
}

// comparison returns the outcomes of err == nil, err == ErrNotFound, and their negations.
func (t *errorTracker) comparison(e *ast.BinaryExpr) (ifTrue, ifFalse outcome) {
	err, other := e.X, e.Y
	sites, isTracked := t.sitesOf(err)
	if !isTracked { // nil == err
		err, other = other, err
		sites, isTracked = t.sitesOf(err)
	}
	if !isTracked {
		return outcome{}, outcome{}
	}
	failure := outcome{failed: true, failedSites: sites, nonNil: t.variablesIn(err)}
	success := outcome{succeeded: sites, spared: sites}
	switch {
	case t.isNil(other) && e.Op == token.NEQ: // err != nil
		return failure, success
	case t.isNil(other): // err == nil
		return success, failure
	case e.Op == token.EQL: // err == ErrNotFound; if that is false, err may be nil or any other error
		return t.specificFailure(err, sites), outcome{}
	case t.isNonNil(other): // err != ErrNotFound
		return outcome{}, t.specificFailure(err, sites)
	}
	// If err != expected is false, the error is the one that the code expects, which may be nil.
	return outcome{}, outcome{spared: sites}
}

// predicateCall returns the outcomes of a call that tests an error, such as
// errors.Is(err, …), os.IsNotExist(err) or isRetryable(err). The first argument that is a tracked error decides.
func (t *errorTracker) predicateCall(call *ast.CallExpr) (ifTrue, ifFalse outcome) {
	for i, arg := range call.Args {
		sites, isTracked := t.sitesOf(arg)
		if !isTracked {
			continue
		}
		const depth = 0 // no nested call has been followed yet
		switch resultsForNil(t.source, call, i, depth) {
		case exactly(false): // false for a nil error, so true proves a failure
			return t.specificFailure(arg, sites), outcome{}
		case exactly(true): // true for a nil error, so false proves a failure
			return outcome{}, t.specificFailure(arg, sites)
		}
		// The meaning of the predicate is unknown. The guess is that true means a failure.
		return outcome{failed: true, unproved: sites}, outcome{unproved: sites}
	}
	return outcome{}, outcome{}
}

// specificFailure returns the outcome in which the sites failed with an error that the code expects.
func (t *errorTracker) specificFailure(err ast.Expr, sites []int) outcome {
	return outcome{failed: true, failedSites: sites, spared: sites, nonNil: t.variablesIn(err)}
}

// variablesIn returns the variable that an expression names, as a set of one element or none.
func (t *errorTracker) variablesIn(e ast.Expr) []types.Object {
	if id, ok := ast.Unparen(e).(*ast.Ident); ok {
		return []types.Object{t.object(id)}
	}
	return nil
}
