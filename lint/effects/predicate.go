package effects

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// A truth is the set of values that a condition may have.
type truth int

const (
	isTrue truth = 1 << iota
	isFalse
	isEither = isTrue | isFalse
)

func (t truth) not() truth { return t&isTrue<<1 | t&isFalse>>1 }

// maxPredicates bounds the calls that are followed from a predicate.
const maxPredicates = 3

// onSuccess returns what a predicate answers if an argument is a nil error. It reads
// the functions of the package, and trusts the tests of libraries, such as errors.Is.
func (w *walker) onSuccess(call *ast.CallExpr, arg, depth int) truth {
	f, ok := w.callee(call).(*types.Func)
	if !ok || depth == maxPredicates {
		return isEither
	}
	if !w.Own(pkgPath(f)) {
		test := f.Name() == "As" || strings.HasPrefix(f.Name(), "Is") || strings.HasPrefix(f.Name(), "Has")
		if test && !slices.Contains([]string{"isnil", "isok", "issuccess"}, strings.ToLower(f.Name())) && !slices.ContainsFunc(call.Args, w.isNil) {
			return isFalse
		}
		return isEither
	}
	f = f.Origin()
	body, params := w.bodyOf(f), f.Signature().Params()
	if body == nil || arg >= params.Len() {
		return isEither
	}
	results, _ := nilRun{w, params.At(arg), depth}.stmts(body.List)
	return results
}

// bodyOf returns the body of a function of the package, or nil.
func (w *walker) bodyOf(f *types.Func) *ast.BlockStmt {
	for _, file := range w.pkg.Files {
		if f.Pkg() != w.pkg.Types || f.Pos() < file.FileStart || f.Pos() > file.FileEnd {
			continue
		}
		for _, decl := range file.Decls {
			if decl, ok := decl.(*ast.FuncDecl); ok && decl.Name.Pos() == f.Pos() {
				return decl.Body
			}
		}
	}
	return nil
}

// A nilRun evaluates the body of a predicate whose error parameter is nil.
type nilRun struct {
	*walker
	err   types.Object
	depth int
}

// stmts returns what the statements may return, and whether they always do.
func (r nilRun) stmts(list []ast.Stmt) (results truth, ends bool) {
	for _, s := range list {
		more, ends := r.stmt(s)
		if results |= more; ends {
			return results, true
		}
	}
	return results, false
}

func (r nilRun) stmt(s ast.Stmt) (results truth, ends bool) {
	switch s := s.(type) {
	case nil:
		return 0, false
	case *ast.BlockStmt:
		return r.stmts(s.List)
	case *ast.ReturnStmt:
		if len(s.Results) == 1 {
			return r.value(s.Results[0]), true
		}
	case *ast.IfStmt:
		results, _ = r.stmt(s.Init)
		cond, ends := r.value(s.Cond), true
		for when, arm := range map[truth]ast.Stmt{isTrue: s.Body, isFalse: s.Else} {
			if cond&when != 0 {
				more, armEnds := r.stmt(arm)
				results, ends = results|more, ends && armEnds
			}
		}
		return results, ends
	}
	for n := range ast.Preorder(s) {
		switch n := n.(type) {
		case *ast.ReturnStmt:
			if len(n.Results) != 1 {
				return isEither, true
			}
			results |= r.value(n.Results[0])
		case *ast.AssignStmt:
			if slices.ContainsFunc(n.Lhs, r.isErr) {
				return isEither, true
			}
		}
	}
	return results, false
}

func (r nilRun) isErr(e ast.Expr) bool {
	id, ok := ast.Unparen(e).(*ast.Ident)
	return ok && r.object(id) == r.err
}

func (r nilRun) value(e ast.Expr) truth {
	if v := r.info().Types[e].Value; v != nil && v.Kind() == constant.Bool {
		if constant.BoolVal(v) {
			return isTrue
		}
		return isFalse
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			return r.value(e.X).not()
		}
	case *ast.CallExpr:
		if i := slices.IndexFunc(e.Args, r.isErr); i >= 0 {
			return r.onSuccess(e, i, r.depth+1)
		}
	case *ast.BinaryExpr:
		x, y := r.value(e.X), r.value(e.Y)
		switch {
		case e.Op == token.LAND:
			return x&y&isTrue | (x|y)&isFalse
		case e.Op == token.LOR:
			return (x|y)&isTrue | x&y&isFalse
		case r.isErr(e.X) || r.isErr(e.Y): // another error is not nil
			if (r.isNil(e.X) || r.isNil(e.Y)) == (e.Op == token.EQL) {
				return isTrue
			}
			return isFalse
		}
	}
	return isEither
}
