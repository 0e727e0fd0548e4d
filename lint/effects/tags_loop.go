package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"

	"github.com/evctl/evctl/lint/internal/tag"
)

// A retryLoop is a loop that ends on success and continues on failure.
type retryLoop struct {
	place string
	limit tag.Set // of the number of attempts
}

func (t *tagger) loopBody(loop ast.Stmt, body *ast.BlockStmt) {
	outer := t.retry
	if limit, ok := t.iterations(loop); ok && t.endsOnSuccess(body) {
		t.retry = &retryLoop{t.placeOf(loop.Pos()), limit}
	}
	t.visit(body)
	t.retry = outer
}

// iterations returns the tags of a loop's number of iterations; ok is false for a loop over a collection.
func (t *tagger) iterations(loop ast.Stmt) (limit tag.Set, ok bool) {
	if r, isRange := loop.(*ast.RangeStmt); isRange {
		if isTypeNamed(elem(t.info().TypeOf(r.X)), "time", "Duration") { // a backoff schedule
			return nil, true
		}
		if _, basic := t.info().TypeOf(r.X).(*types.Basic); !basic {
			return nil, false
		}
		return t.of(r.X), true
	}
	f := loop.(*ast.ForStmt)
	cond, _ := f.Cond.(*ast.BinaryExpr)
	post, _ := f.Post.(*ast.IncDecStmt)
	if cond == nil || post == nil || post.Tok != token.INC || cond.Op != token.LSS && cond.Op != token.LEQ {
		return nil, true
	}
	start, known := integerTag(t.of(cond.X))
	if cond.Op == token.LEQ {
		start--
	}
	limit = t.of(cond.Y)
	if n, constant := integerTag(limit); known && constant {
		return tag.Set{tag.Constant + strconv.Itoa(n-start)}, true
	}
	if !known || start != 0 {
		return nil, true
	}
	return limit, true
}

// endsOnSuccess recognizes `if err == nil { return }`, and `if err != nil { continue }` before a final return or break.
func (t *tagger) endsOnSuccess(body *ast.BlockStmt) bool {
	return slices.ContainsFunc(body.List, func(s ast.Stmt) bool {
		test, ok := s.(*ast.IfStmt)
		if !ok {
			return false
		}
		yes, no := t.condition(test.Cond)
		if and, ok := test.Cond.(*ast.BinaryExpr); ok && and.Op == token.LAND { // err == nil && status < 500
			_, no = t.condition(and.X)
		}
		otherwise, _ := test.Else.(*ast.BlockStmt)
		return no.failed && endsWithExit(test.Body) || yes.failed && !endsWithExit(test.Body) && (endsWithExit(body) || endsWithExit(otherwise))
	})
}

func endsWithExit(b *ast.BlockStmt) bool {
	if b == nil || len(b.List) == 0 {
		return false
	}
	switch last := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BranchStmt:
		return last.Tok == token.BREAK
	}
	return false
}
