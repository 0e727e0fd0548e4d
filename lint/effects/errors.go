package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// An errorTracker traces error values to the call sites that return them. A site is identified by its index in
// [Func.Sites]. The answers hold at the current point of the walk: after err := save(), err comes from the
// site of save, until the code assigns err again.
//
// The basic question is sitesOf, which looks up a variable, and leaves other expressions to producingSites.
// Both also tell whether the error is tracked at all. A tracked error may still have no known site.
// Two methods also look into a wrapped error: assignedSites for an assignment, and causes for a return statement.
type errorTracker struct {
	*source
	vars      *variables
	callSites map[*ast.CallExpr]int // the site of each walked call
}

// assign updates an error variable after `variable = rhs`, where rhs has the value v.
func (t *errorTracker) assign(variable types.Object, rhs ast.Expr, v Value) {
	t.vars.setError(variable, t.assignedSites(rhs, v), t.isNonNil(rhs))
}

// assignedSites returns the sites that the error in rhs comes from. An error that is not tracked has no sites.
func (t *errorTracker) assignedSites(rhs ast.Expr, v Value) []int {
	switch e := ast.Unparen(rhs).(type) {
	case *ast.Ident, *ast.SelectorExpr: // err = saveErr, or err = db.Create(order).Error
		sites, _ := t.sitesOf(e)
		return sites
	case *ast.CallExpr:
		if v.isLocalResult() { // err = save()
			return []int{v.Index}
		}
		if sites, wrapsError := t.argumentSites(e); wrapsError { // err = fmt.Errorf("…: %w", err), or errors.Join(a, b)
			return sites
		}
		sites, _ := t.sitesOf(e) // err = client.Set(…).Err()
		return sites
	}
	return nil
}

// argumentSites returns the sites of all tracked errors among the arguments of a call.
func (t *errorTracker) argumentSites(call *ast.CallExpr) (sites []int, hasTracked bool) {
	for _, arg := range call.Args {
		if more, isTracked := t.sitesOf(arg); isTracked {
			sites, hasTracked = union(sites, more), true
		}
	}
	return sites, hasTracked
}

// sitesOf returns the sites that an error may come from. An expression is tracked if it is
// a local error variable or the error of a walked call.
func (t *errorTracker) sitesOf(e ast.Expr) (sites []int, isTracked bool) {
	if id, isIdent := ast.Unparen(e).(*ast.Ident); isIdent {
		variable, isVar := t.object(id).(*types.Var)
		if !isVar || !isError(variable.Type()) || isGlobal(variable) {
			return nil, false
		}
		return t.vars.errorSites[variable], true
	}
	if !isError(t.typeOf(e)) {
		return nil, false
	}
	return t.producingSites(e)
}

// producingSites returns the call site whose failure an expression shows, as a list of at most one site. There
// are three cases:
//
//	db.Create(order).Error  // the site of Create, and true
//	db.QueryRow(…).Scan(&x) // no site, and true: Scan may fail although the query succeeded
//	s.lastError             // no site, and false: the expression comes from no call site
func (t *errorTracker) producingSites(e ast.Expr) (sites []int, isTracked bool) {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident: // the result of result.Error, after result := db.Create(order)
		if v := t.vars.values[t.object(e)]; v.isLocalResult() {
			return []int{v.Index}, true
		}
	case *ast.SelectorExpr: // db.Create(order).Error
		return t.producingSites(e.X)
	case *ast.CallExpr:
		if site, ok := t.callSites[e]; ok {
			return []int{site}, true
		}
		if method, isMethod := e.Fun.(*ast.SelectorExpr); isMethod {
			sites, isTracked = t.producingSites(method.X)
			if method.Sel.Name == "Err" { // client.Set(…).Err() is the error of Set itself
				return sites, isTracked
			}
			return nil, isTracked // another method, such as Scan, may fail although the statement succeeded
		}
	}
	return nil, false
}

// causes returns the sites whose error a returned expression is or wraps. The expression has the value v.
func (t *errorTracker) causes(e ast.Expr, v Value) []int {
	var sites []int
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok {
			sites = union(sites, t.vars.errorSites[t.object(id)])
		}
	}
	if v.Kind == Field && v.Base != nil { // db.Create(order).Error
		v = *v.Base
	}
	if len(sites) == 0 && v.isLocalResult() {
		return []int{v.Index}
	}
	return sites
}

// isNonNil reports whether an error expression is surely not nil.
func (t *errorTracker) isNonNil(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.CompositeLit: // NotFound{…}
		return true
	case *ast.UnaryExpr: // &NotFound{…}
		return e.Op == token.AND
	case *ast.CallExpr:
		return t.constructsError(e)
	case *ast.SelectorExpr: // sql.ErrNoRows
		return t.isNonNil(e.Sel)
	case *ast.Ident:
		variable, ok := t.object(e).(*types.Var)
		if !ok {
			return false
		}
		// A package variable such as ErrMissing is taken to be constant. One named err is a scratch variable.
		isSentinel := isGlobal(variable) && e.Name != "err"
		return isSentinel || t.vars.isNonNil(variable)
	}
	return false
}

// constructsError guesses from the callee's name whether a call returns a non-nil error.
func (t *errorTracker) constructsError(call *ast.CallExpr) bool {
	if _, isTuple := t.typeOf(call).(*types.Tuple); isTuple { // NewClient() (*Client, error) constructs no error
		return false
	}
	name := lineage.LastName(call.Fun)
	if hasAnyPrefix(name, "Wrap", "With") || name == "Join" { // these return nil for a nil error
		return t.receivesNonNil(call)
	}
	return strings.HasPrefix(strings.ToLower(name), "new") || isOneOf(name, "Errorf", "Error")
}

// receivesNonNil reports whether an expression is a call with an error argument that is surely not nil.
func (t *errorTracker) receivesNonNil(e ast.Expr) bool {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	if !ok {
		return false
	}
	return slices.ContainsFunc(call.Args, func(arg ast.Expr) bool {
		return isError(t.typeOf(arg)) && t.isNonNil(arg)
	})
}
