package effects

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// An access is one use of a local variable, or of one of its fields. Several flags may hold at once: x += 1
// both reads and writes x.
type access struct {
	variable      types.Object
	path          string    // the variable with its selected fields, such as "order.ID"
	at            token.Pos // the position of the use; an assignment takes effect at its end
	block         ast.Node  // the innermost block or clause around the access
	reads         bool
	writes        bool
	takesAddress  bool // &x, through which other code may write
	passesPointer bool // f(p), for a pointer variable p
}

// covers reports whether a accesses all that b accesses, as "order" covers "order.ID".
func (a access) covers(b access) bool {
	return a.variable == b.variable && strings.HasPrefix(b.path+".", a.path+".")
}

// outermostField returns "Buyer" for the path "order.Buyer.ID", and false for the path "order".
func (a access) outermostField() (name string, ok bool) {
	_, fields, ok := strings.Cut(a.path, ".")
	name, _, _ = strings.Cut(fields, ".")
	return name, ok
}

func (a access) mayWrite() bool { return a.writes || a.takesAddress || a.passesPointer }

// accessesIn returns the accesses to the parameters and local variables of a declaration,
// in source order. The receiver is omitted.
func accessesIn(src *source, decl *ast.FuncDecl) []access {
	var accesses []access
	ast.PreorderStack(decl, nil, func(n ast.Node, stack []ast.Node) bool {
		id, _ := n.(*ast.Ident)
		variable, ok := src.info().Uses[id].(*types.Var)
		if !ok || variable.IsField() {
			return true
		}
		isLocal := decl.Name.Pos() < variable.Pos() && variable.Pos() < decl.End() // the receiver precedes the name
		if isLocal {
			accesses = append(accesses, accessAt(src, id, stack))
		}
		return true
	})
	return accesses
}

// accessAt returns the access that begins at an identifier. It follows the enclosing nodes on the
// stack outwards, from x to x.f[i], until a node uses the operand.
func accessAt(src *source, id *ast.Ident, stack []ast.Node) access {
	a := access{variable: src.info().Uses[id], path: id.Name, at: id.Pos(), block: innermostBlock(stack), reads: true}
	operand := ast.Expr(id)
	isElement := false // the path ends at the first index: x.f[i].g has the path "x.f"
	for i, parent := range slices.Backward(stack) {
		switch parent := parent.(type) {
		case *ast.ParenExpr, *ast.StarExpr: // (x) and *x have the path of x
		case *ast.SelectorExpr:
			if _, isField := src.info().Uses[parent.Sel].(*types.Var); isField && !isElement {
				a.path += "." + parent.Sel.Name
			}
		case *ast.IndexExpr:
			if parent.X != operand {
				return a // the operand is the index
			}
			isElement = true
		default:
			a.classify(operand, parent)
			grandparent := stack[max(i-1, 0)]
			if a.takesAddress && isDecodingCall(src, grandparent) { // row.Scan(&x) overwrites x
				a.writes, a.reads = true, false
			}
			if isElement {
				a.reads = true // a write keeps the other elements
			}
			return a
		}
		operand = parent.(ast.Expr)
	}
	return a
}

// innermostBlock returns the last block or clause on a stack, or else its root.
func innermostBlock(stack []ast.Node) ast.Node {
	for _, n := range slices.Backward(stack) {
		switch n.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause:
			return n
		}
	}
	return stack[0]
}

// classify sets the kind of the access from the node that uses the operand.
func (a *access) classify(operand ast.Expr, user ast.Node) {
	switch user := user.(type) {
	case *ast.AssignStmt:
		if slices.Contains(user.Lhs, operand) {
			a.writes = true
			a.reads = user.Tok != token.ASSIGN && user.Tok != token.DEFINE // x += 1
			a.at = user.End()
		}
	case *ast.IncDecStmt:
		a.writes = true
	case *ast.CallExpr:
		_, hasPointerType := a.variable.Type().(*types.Pointer)
		isWholeVariable := a.path == a.variable.Name() // unlike f(p.ID)
		a.passesPointer = hasPointerType && isWholeVariable
	case *ast.UnaryExpr:
		a.takesAddress = user.Op == token.AND
	}
}

// isDecodingCall reports whether a node is a call that overwrites the targets of its pointer arguments.
func isDecodingCall(src *source, n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return false
	}
	callee := src.callee(call)
	if callee == nil {
		return false
	}
	return isOneOf(callee.Name(), "Scan", "StructScan", "GetContext", "SelectContext", "Decode", "Unmarshal")
}
