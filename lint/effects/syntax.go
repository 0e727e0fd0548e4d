package effects

import (
	"go/ast"
	"go/token"
)

// This file holds queries on syntax trees that need no type information.

// operandOf returns the x of x.f, and nil for any other expression.
func operandOf(e ast.Expr) ast.Expr {
	if selector, ok := ast.Unparen(e).(*ast.SelectorExpr); ok {
		return selector.X
	}
	return nil
}

// uninstantiated returns the f of f[T] and f[T, U], and any other expression without its parentheses.
func uninstantiated(e ast.Expr) ast.Expr {
	switch e := ast.Unparen(e).(type) {
	case *ast.IndexExpr:
		return ast.Unparen(e.X)
	case *ast.IndexListExpr:
		return ast.Unparen(e.X)
	default:
		return e
	}
}

// calleePos returns the position of M in x.M(…), and otherwise the start of the call.
func calleePos(call *ast.CallExpr) token.Pos {
	if selector, ok := uninstantiated(call.Fun).(*ast.SelectorExpr); ok {
		return selector.Sel.Pos()
	}
	return call.Pos()
}

// elementValue returns the value of an element of a composite literal: the v of `key: v`, or the whole element.
func elementValue(element ast.Expr) ast.Expr {
	if pair, ok := element.(*ast.KeyValueExpr); ok {
		return pair.Value
	}
	return element
}

func isBlank(e ast.Expr) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == "_"
}

func isFallthrough(s ast.Stmt) bool {
	branch, ok := s.(*ast.BranchStmt)
	return ok && branch.Tok == token.FALLTHROUGH
}

// varSpecs returns the specs of a var declaration, and nil for any other declaration.
func varSpecs(d ast.Decl) []*ast.ValueSpec {
	decl, ok := d.(*ast.GenDecl)
	if !ok || decl.Tok != token.VAR {
		return nil
	}
	var specs []*ast.ValueSpec
	for _, spec := range decl.Specs {
		specs = append(specs, spec.(*ast.ValueSpec))
	}
	return specs
}

// ifChain returns an if statement with each of its else-if statements, and nil for any other statement.
func ifChain(s ast.Stmt) []*ast.IfStmt {
	test, ok := s.(*ast.IfStmt)
	if !ok {
		return nil
	}
	return append([]*ast.IfStmt{test}, ifChain(test.Else)...)
}

// finalJump returns the keyword of the return or branch statement that ends a block, or token.ILLEGAL.
func finalJump(b *ast.BlockStmt) token.Token {
	if len(b.List) == 0 {
		return token.ILLEGAL
	}
	switch last := b.List[len(b.List)-1].(type) {
	case *ast.ReturnStmt:
		return token.RETURN
	case *ast.BranchStmt:
		return last.Tok
	}
	return token.ILLEGAL
}

// leavesLoop reports whether a block ends with a return or a break.
func leavesLoop(b *ast.BlockStmt) bool {
	jump := finalJump(b)
	return jump == token.RETURN || jump == token.BREAK
}

// skipsRest reports whether a block ends with a jump over the rest of the enclosing block.
func skipsRest(b *ast.BlockStmt) bool { return leavesLoop(b) || finalJump(b) == token.CONTINUE }

// containsNode reports whether a tree, which may be nil, has a matching node of type N.
func containsNode[N ast.Node](root ast.Node, matches func(N) bool) bool {
	if root == nil {
		return false
	}
	for n := range ast.Preorder(root) {
		if n, ok := n.(N); ok && matches(n) {
			return true
		}
	}
	return false
}

// encloses reports whether a position lies within a node or at its end.
func encloses(n ast.Node, pos token.Pos) bool { return n.Pos() <= pos && pos <= n.End() }
