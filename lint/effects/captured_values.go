package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// firstValue returns the expression that a variable is declared with, or nil.
func (w *walker) firstValue(variable types.Object) ast.Expr {
	declares := func(name ast.Expr) bool { return name.Pos() == variable.Pos() }
	for n := range ast.Preorder(w.declaration) {
		assignment, ok := n.(*ast.AssignStmt)
		if !ok {
			continue
		}
		if at := slices.IndexFunc(assignment.Lhs, declares); at >= 0 && at < len(assignment.Rhs) {
			return assignment.Rhs[at]
		}
	}
	return nil
}

// readsOmittedField reports whether code after a position reads a field that only the borrower
// of a struct can have set.
func (w *walker) readsOmittedField(start token.Pos, lent access, all []access) bool {
	value := w.firstValue(lent.variable)
	if address, ok := value.(*ast.UnaryExpr); ok {
		value = address.X
	}
	literal, ok := value.(*ast.CompositeLit)
	if !ok {
		return false
	}
	return slices.ContainsFunc(all, func(read access) bool {
		names := strings.Split(read.path, ".")
		if !read.reads || read.at < start || !lent.covers(read) || len(names) < 2 {
			return false
		}
		isInLiteral := func(element ast.Expr) bool {
			pair, isKeyed := element.(*ast.KeyValueExpr)
			return !isKeyed || types.ExprString(pair.Key) == names[1]
		}
		maySet := func(a access) bool {
			isOutside := a.at < lent.block.Pos() || a.at > start && a.at < read.at
			return isOutside && a.covers(read) && (a.writes || a.lends || a.passes)
		}
		return !slices.ContainsFunc(literal.Elts, isInLiteral) && !slices.ContainsFunc(all, maySet)
	})
}

// isFreshID reports whether a variable is declared with a random id.
func (w *walker) isFreshID(variable types.Object) (isFresh bool) {
	value := w.firstValue(variable)
	if value == nil {
		return false
	}
	ast.Inspect(value, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && makesID(w.callee(call)) {
			isFresh = true
		}
		_, isFunction := n.(*ast.FuncLit) // such as a step's, whose result is stored
		return !isFunction
	})
	return isFresh
}

func makesID(f types.Object) bool {
	if f == nil || f.Pkg() == nil {
		return false
	}
	switch f.Pkg().Name() + "." + f.Name() {
	case "uuid.New", "uuid.NewString", "uuid.NewRandom", "uuid.NewV4", "uuid.NewV7", "ulid.Make", "xid.New", "ksuid.New", "rand.Text":
		return true
	}
	return false
}
