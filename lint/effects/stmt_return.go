package effects

import (
	"go/ast"
	"go/types"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file turns a return statement into an Exit step. The fields of that step say how the function ends:
//
//   - Error: the statement may return an error. Failed lists the sites from which that error may come.
//   - Fails: the statement surely reports a failure, by an error or else by nil or false.
//   - Passes: the last result is a call that is given an error, as in return wrap(err).

// returnStmt walks the results of a return statement, and adds an Exit step that tells
// whether the statement returns an error.
func (w *stmtWalker) returnStmt(s *ast.ReturnStmt) {
	if len(s.Results) == 0 {
		w.body.addStep(w.bareExit())
		return
	}
	hasErrorResult := returnsError(w.returnsTo.Results())
	last := s.Results[len(s.Results)-1]

	// Passes and Fails are read from the state before the operands are walked. Failed needs the sites of the walk.
	exit := Step{Op: Exit, Passes: w.errors.receivesNonNil(last)}
	if hasErrorResult {
		exit.Fails = w.errors.isNonNil(last)
	} else {
		// A function without an error result reports a failure by returning nil or false.
		exit.Fails = w.isNil(last) || lineage.LastName(last) == "false"
	}

	isInlined := w.returnsTo != w.sig // the statement only leaves a literal that is called in place: func() {…}()
	for i, e := range s.Results {
		v := w.exprs.walk(e)
		if hasErrorResult && e == last {
			exit.Error = !w.isNil(e)
			exit.Failed = w.errors.causes(e, v)
		}
		if i == 0 && !isInlined {
			w.recordFirstResult(e, v)
		}
		w.recordResultFlow(s, i, v)
	}
	w.body.addStep(exit)
}

// bareExit returns the step of a return statement without operands, which returns the named results.
func (w *stmtWalker) bareExit() Step {
	results := w.returnsTo.Results()
	if !returnsError(results) {
		return Step{Op: Exit}
	}
	err := results.At(results.Len() - 1)
	return Step{Op: Exit, Error: true, Failed: w.vars.errorSites[err], Fails: w.vars.isNonNil(err)}
}

// recordFirstResult records a value of the function's first result, for its callers. [Func.Returns] holds
// no constants. The constants that are SQL statements or scripts reach the callers through storeTexts.
func (w *stmtWalker) recordFirstResult(e ast.Expr, v Value) {
	resultType := firstResult(w.sig.Results())
	if v.Kind != Const && len(w.fn.Returns) < maxParts {
		w.fn.Returns = append(w.fn.Returns, w.flows.withDynamicType(resultType, e, v))
	}
	w.flows.intoResult(resultType, v)
	w.flows.storeTexts(valueflow.Result(w.fn.Key), resultType, e, v)
}

// recordResultFlow records the implicit conversion of operand i to its result type.
func (w *stmtWalker) recordResultFlow(s *ast.ReturnStmt, i int, v Value) {
	results := w.returnsTo.Results()
	if hasOperandPerResult := len(s.Results) == results.Len(); hasOperandPerResult {
		w.flows.intoType(results.At(i).Type(), s.Results[i], v)
		return
	}
	tuple, ok := w.typeOf(s.Results[i]).(*types.Tuple) // return f()
	if ok && tuple.Len() == results.Len() {
		w.flows.convertTuple(results, tuple)
	}
}
