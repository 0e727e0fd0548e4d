package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// An outcome is what holds where a condition came out one way.
type outcome struct {
	failed bool  // something failed
	sites  []int // the sites that did, as far as known
	tested []int // the sites whose error went to a predicate whose meaning is not known

	succeeded, spared []int          // see [Arm]
	nonNil            []types.Object // error variables
}

// and is the outcome where both hold.
func (o outcome) and(p outcome) outcome {
	return outcome{o.failed || p.failed, union(o.sites, p.sites), union(o.tested, p.tested),
		union(o.succeeded, p.succeeded), union(o.spared, p.spared), slices.Concat(o.nonNil, p.nonNil)}
}

// or is the outcome where one of both holds.
func (o outcome) or(p outcome) outcome {
	either := outcome{false, nil, union(o.tested, p.tested), common(o.succeeded, p.succeeded), common(o.spared, p.spared), common(o.nonNil, p.nonNil)}
	if o.failed && p.failed {
		either.failed, either.sites = true, union(o.sites, p.sites)
	}
	return either
}

func common[T comparable](a, b []T) []T {
	return slices.DeleteFunc(slices.Clone(a), func(x T) bool { return !slices.Contains(b, x) })
}

// arm returns the arm that is taken on the outcome.
func (o outcome) arm(steps []Step) Arm {
	arm := Arm{Error: o.failed, Succeeded: o.succeeded, Spared: o.spared, Steps: steps}
	arm.Unproved = slices.DeleteFunc(slices.Clone(o.tested), func(site int) bool { return slices.Contains(o.sites, site) })
	if o.failed {
		arm.Failed = union(o.sites, o.tested)
	}
	return arm
}

// condition tells what failed if e is true, and if it is false.
func (w *walker) condition(e ast.Expr) (yes, no outcome) {
	switch e := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			no, yes = w.condition(e.X)
			return yes, no
		}
	case *ast.BinaryExpr:
		return w.comparison(e)
	case *ast.CallExpr: // errors.Is(err, …), os.IsNotExist(err), isRetryable(err)
		for i, arg := range e.Args {
			sites, ok := w.errorOf(arg)
			if !ok {
				continue
			}
			singledOut := outcome{failed: true, sites: sites, spared: sites, nonNil: w.variableOf(arg)}
			switch w.onSuccess(e, i, 0) {
			case isFalse:
				return singledOut, no
			case isTrue:
				return yes, singledOut
			}
			return outcome{failed: true, tested: sites}, outcome{tested: sites}
		}
	}
	return yes, no
}

func (w *walker) comparison(e *ast.BinaryExpr) (yes, no outcome) {
	switch e.Op {
	case token.LAND, token.LOR:
		leftYes, leftNo := w.condition(e.X)
		rightYes, rightNo := w.condition(e.Y)
		if e.Op == token.LAND {
			return leftYes.and(rightYes), leftNo.or(rightNo)
		}
		return leftYes.or(rightYes), leftNo.and(rightNo)
	case token.NEQ, token.EQL:
		sites, ok := w.errorOf(e.X)
		tested, other := e.X, e.Y
		if !ok {
			sites, ok = w.errorOf(e.Y)
			tested, other = e.Y, e.X
		}
		if !ok {
			return yes, no
		}
		failed, succeeded := outcome{failed: true, sites: sites, nonNil: w.variableOf(tested)}, outcome{succeeded: sites, spared: sites}
		switch isNil := w.isNil(other); {
		case isNil && e.Op == token.NEQ:
			return failed, succeeded
		case isNil:
			return succeeded, failed
		case e.Op == token.EQL:
			failed.spared = sites
			return failed, no
		}
		return yes, outcome{spared: sites}
	}
	return yes, no
}

// variableOf returns the variable that an expression names, or none.
func (w *walker) variableOf(e ast.Expr) []types.Object {
	if id, ok := ast.Unparen(e).(*ast.Ident); ok {
		return []types.Object{w.object(id)}
	}
	return nil
}

// isFailure reports whether the last result of a function surely tells of a failure:
// an error that is not nil or, in place of an error, false or nil.
func (w *walker) isFailure(e ast.Expr, wantsError bool) bool {
	if !wantsError {
		return w.isNil(e) || nameOf(e) == "false"
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.CompositeLit:
		return true
	case *ast.UnaryExpr:
		return e.Op == token.AND
	case *ast.CallExpr:
		name := nameOf(e.Fun)
		if _, several := w.info().TypeOf(e).(*types.Tuple); several {
			return false
		}
		if strings.HasPrefix(name, "Wrap") || strings.HasPrefix(name, "With") || name == "Join" {
			return w.passesError(e)
		}
		return strings.HasPrefix(strings.ToLower(name), "new") || name == "Errorf" || name == "Error"
	case *ast.SelectorExpr:
		return w.isFailure(e.Sel, true)
	case *ast.Ident:
		v, isVar := w.object(e).(*types.Var)
		return isVar && (slices.Contains(w.nonNil, types.Object(v)) || w.isGlobal(v) && e.Name != "err")
	}
	return false
}

// passesError reports whether an expression is a call that is passed an error which is surely not nil.
func (w *walker) passesError(e ast.Expr) bool {
	call, isCall := ast.Unparen(e).(*ast.CallExpr)
	return isCall && slices.ContainsFunc(call.Args, func(arg ast.Expr) bool {
		return isError(w.info().TypeOf(arg)) && w.isFailure(arg, true)
	})
}

// errorOf returns the sites whose error an expression is; ok is false if it is neither
// an error variable nor the error of a call. The expression must have been walked.
func (w *walker) errorOf(e ast.Expr) (sites []int, ok bool) {
	id, isIdent := ast.Unparen(e).(*ast.Ident)
	if !isIdent {
		if t := w.info().TypeOf(e); t == nil || !isError(t) {
			return nil, false
		}
		return w.errorOfCall(e)
	}
	obj := w.object(id)
	if obj == nil || !isError(obj.Type()) {
		return nil, false
	}
	if _, isVar := obj.(*types.Var); !isVar || obj.Parent() == obj.Pkg().Scope() {
		return nil, false
	}
	return w.errs[obj], true
}

// errorOfCall returns the site of an error that a call returns, or that its result holds.
func (w *walker) errorOfCall(e ast.Expr) (sites []int, ok bool) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		if v := w.env[w.object(e)]; v.Kind == Result && v.Of == "" {
			return []int{v.Index}, true
		}
	case *ast.SelectorExpr: // db.Create(o).Error
		return w.errorOfCall(e.X)
	case *ast.CallExpr:
		if site, ok := w.sites[e]; ok {
			return []int{site}, true
		}
		if method, isMethod := e.Fun.(*ast.SelectorExpr); isMethod {
			if sites, ok = w.errorOfCall(method.X); method.Sel.Name != "Err" {
				sites = nil // Scan may fail after the statement succeeded
			}
		}
	}
	return sites, ok
}

// causes returns the sites whose error an expression is or wraps. The expression has the value v.
func (w *walker) causes(e ast.Expr, v Value) (sites []int) {
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok {
			sites = union(sites, w.errs[w.object(id)])
		}
	}
	if v.Kind == Field && v.Base != nil { // as in GORM
		v = *v.Base
	}
	if len(sites) == 0 && v.Kind == Result && v.Of == "" {
		return []int{v.Index}
	}
	return sites
}

func isError(t types.Type) bool {
	n, ok := types.Unalias(t).(*types.Named)
	return ok && n.Obj().Name() == "error" && n.Obj().Pkg() == nil
}

func (w *walker) isNil(e ast.Expr) bool { return w.info().Types[e].IsNil() }

// drop notes that a call's error goes nowhere.
func (w *walker) drop(v Value, e ast.Expr) {
	if v.Kind == Result && v.Of == "" && returnsError(w.info().TypeOf(e)) {
		w.fn.Sites[v.Index].Dropped = true
	}
}

func returnsError(t types.Type) bool {
	if tuple, ok := t.(*types.Tuple); ok {
		return tuple.Len() > 0 && isError(tuple.At(tuple.Len()-1).Type())
	}
	return t != nil && isError(t)
}
