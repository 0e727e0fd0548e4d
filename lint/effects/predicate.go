package effects

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// This file finds the answer of an error predicate, such as isRetryable(err), for a nil error.
// If the answer is always false, a true answer proves a failure.

// A boolSet is the set of values that a condition may have.
type boolSet struct{ mayBeTrue, mayBeFalse bool }

func exactly(b bool) boolSet { return boolSet{mayBeTrue: b, mayBeFalse: !b} }

func anyBool() boolSet { return boolSet{mayBeTrue: true, mayBeFalse: true} }

func (a boolSet) not() boolSet { return boolSet{mayBeTrue: a.mayBeFalse, mayBeFalse: a.mayBeTrue} }

func (a boolSet) and(b boolSet) boolSet {
	return boolSet{mayBeTrue: a.mayBeTrue && b.mayBeTrue, mayBeFalse: a.mayBeFalse || b.mayBeFalse}
}

func (a boolSet) or(b boolSet) boolSet { return a.not().and(b.not()).not() }

func (a boolSet) union(b boolSet) boolSet {
	return boolSet{mayBeTrue: a.mayBeTrue || b.mayBeTrue, mayBeFalse: a.mayBeFalse || b.mayBeFalse}
}

// maxPredicateDepth bounds the nested calls that are followed from a predicate.
const maxPredicateDepth = 3

// resultsForNil returns the possible results of a call if the argument at index arg is a nil error. It
// evaluates the body of a function of this package, and judges a library function by its name. depth counts
// the nested calls that have been followed so far.
func resultsForNil(src *source, call *ast.CallExpr, arg, depth int) boolSet {
	f, ok := src.callee(call).(*types.Func)
	if !ok || depth == maxPredicateDepth {
		return anyBool()
	}
	if src.isOwn(f) {
		return evaluateForNil(src, f.Origin(), arg, depth)
	}
	comparesToNil := slices.ContainsFunc(call.Args, src.isNil) // errors.Is(err, nil) is true for a nil error
	if isNamedLikeErrorTest(f.Name()) && !comparesToNil {
		return exactly(false)
	}
	return anyBool()
}

// evaluateForNil is resultsForNil for an own function. Only the syntax of the current package is at hand,
// so a function of another package may have any result.
func evaluateForNil(src *source, f *types.Func, arg, depth int) boolSet {
	decl := src.declarationAt(f.Pos())
	params := f.Signature().Params()
	isDeclaredHere := f.Pkg() == src.pkg.Types && decl != nil && decl.Name.Pos() == f.Pos()
	if !isDeclaredHere || decl.Body == nil || arg >= params.Len() {
		return anyBool()
	}
	evaluator := nilEvaluator{source: src, err: params.At(arg), depth: depth}
	results, _ := evaluator.list(decl.Body.List) // a function with a result never runs past its end
	return results
}

// isNamedLikeErrorTest reports whether a name is like errors.Is, errors.As or os.IsNotExist.
func isNamedLikeErrorTest(name string) bool {
	testsForSuccess := isOneOf(strings.ToLower(name), "isnil", "isok", "issuccess")
	isTest := name == "As" || hasAnyPrefix(name, "Is", "Has")
	return isTest && !testsForSuccess
}

// A nilEvaluator evaluates the body of a predicate whose error parameter is nil. Its methods
// on statements return the possible results, and whether the statements always return.
type nilEvaluator struct {
	*source
	err   types.Object // the error parameter, which is assumed to be nil
	depth int          // the number of nested calls that have been followed so far
}

func (n nilEvaluator) list(stmts []ast.Stmt) (results boolSet, returns bool) {
	for _, s := range stmts {
		more, stmtReturns := n.stmt(s)
		results = results.union(more)
		if stmtReturns {
			return results, true
		}
	}
	return results, false
}

func (n nilEvaluator) stmt(s ast.Stmt) (results boolSet, returns bool) {
	switch s := s.(type) {
	case nil: // an absent else or init statement
		return boolSet{}, false
	case *ast.BlockStmt:
		return n.list(s.List)
	case *ast.IfStmt:
		return n.ifStmt(s)
	case *ast.ReturnStmt:
		if len(s.Results) == 1 {
			return n.expr(s.Results[0]), true
		}
	}
	return n.otherStmt(s)
}

func (n nilEvaluator) ifStmt(s *ast.IfStmt) (results boolSet, returns bool) {
	cond := n.expr(s.Cond)
	var reachable []ast.Stmt
	if cond.mayBeTrue {
		reachable = append(reachable, s.Body)
	}
	if cond.mayBeFalse {
		reachable = append(reachable, s.Else)
	}
	// An init statement cannot return. It adds results only if it makes the evaluator give up, as err = f() does.
	results, _ = n.stmt(s.Init)
	returns = true
	for _, arm := range reachable {
		more, armReturns := n.stmt(arm)
		results = results.union(more)
		returns = returns && armReturns
	}
	return results, returns
}

// otherStmt assumes that every return within a statement is reachable. It gives up
// if the statement assigns to the error.
func (n nilEvaluator) otherStmt(s ast.Stmt) (results boolSet, returns bool) {
	for node := range ast.Preorder(s) {
		switch node := node.(type) {
		case *ast.ReturnStmt:
			if len(node.Results) != 1 {
				return n.giveUp()
			}
			results = results.union(n.expr(node.Results[0]))
		case *ast.AssignStmt:
			if slices.ContainsFunc(node.Lhs, n.isErr) {
				return n.giveUp()
			}
		}
	}
	return results, false
}

// giveUp allows any result. It counts as a return, because no later statement could add a result.
func (nilEvaluator) giveUp() (results boolSet, returns bool) { return anyBool(), true }

func (n nilEvaluator) expr(e ast.Expr) boolSet {
	if c := n.constantOf(e); c != nil && c.Kind() == constant.Bool {
		return exactly(constant.BoolVal(c))
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			return n.expr(e.X).not()
		}
	case *ast.CallExpr:
		if i := slices.IndexFunc(e.Args, n.isErr); i >= 0 {
			return resultsForNil(n.source, e, i, n.depth+1)
		}
	case *ast.BinaryExpr:
		return n.binary(e)
	}
	return anyBool()
}

func (n nilEvaluator) binary(e *ast.BinaryExpr) boolSet {
	switch {
	case e.Op == token.LAND:
		return n.expr(e.X).and(n.expr(e.Y))
	case e.Op == token.LOR:
		return n.expr(e.X).or(n.expr(e.Y))
	case n.isErr(e.X) || n.isErr(e.Y): // the operator is == or !=, because an error allows no other
		areEqual := n.isNil(e.X) || n.isNil(e.Y) // any other error is assumed to be non-nil
		testsEquality := e.Op == token.EQL
		return exactly(areEqual == testsEquality)
	}
	return anyBool()
}

func (n nilEvaluator) isErr(e ast.Expr) bool {
	id, ok := ast.Unparen(e).(*ast.Ident)
	return ok && n.object(id) == n.err
}
