package effects

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// A guard is the condition of a branch, and its subject is the expression that it tests, such as mode below.
// This file decides whether two guards with the same text test the same value. The two tests
// below see different versions of mode, so they do not exclude each other:
//
//	if mode == "sync" { publish() }
//	mode = fallback
//	if mode != "sync" { enqueue() }

// versionOf returns a text that identifies the value of a guard's subject: the subject's source text, the
// declarations of its variables, and the number of earlier assignments to its operands.
// isFixed means that nothing but those counted assignments can change the value.
func (r *guardRecorder) versionOf(g guard, mutations []mutation) (version string, isFixed bool) {
	operands := r.operandsOf(g)
	mutationsAreKnown := r.decl != nil // an initializer is not searched for mutations
	isFixed = mutationsAreKnown && !operands.mayChange
	assignments := 0
	for _, m := range mutations {
		if !slices.Contains(operands.texts, m.target) {
			continue
		}
		// In a loop, an assignment below the test also runs before the next test.
		escapesCount := m.anyTime || g.inLoop
		if escapesCount {
			isFixed = false
		}
		precedesTest := !m.anyTime && m.end <= g.subject.Pos()
		if precedesTest {
			assignments++
		}
	}
	return fmt.Sprintf("%s %v %d", types.ExprString(g.subject), operands.definitions, assignments), isFixed
}

// guardOperands describes the operands of a guard's subject.
type guardOperands struct {
	texts       []string    // the source text of each variable, field, element and call
	definitions []token.Pos // the position at which each variable is declared
	mayChange   bool        // an operand may change without an assignment in the function
}

func (r *guardRecorder) operandsOf(g guard) guardOperands {
	var operands guardOperands
	for n := range ast.Preorder(g.subject) {
		switch n := n.(type) {
		case *ast.Ident:
			variable, ok := r.object(n).(*types.Var)
			if !ok || variable.IsField() {
				continue
			}
			operands.texts = append(operands.texts, n.Name)
			operands.definitions = append(operands.definitions, variable.Pos())
			mayDifferByIteration := g.inLoop && variable.Kind() != types.ParamVar
			if variable.Kind() == types.PackageVar || mayDifferByIteration {
				operands.mayChange = true
			}
		case *ast.SelectorExpr, *ast.IndexExpr, *ast.StarExpr, *ast.CallExpr: // other code may change s.mode or mode()
			if e := n.(ast.Expr); r.constantText(e) == "" {
				operands.texts = append(operands.texts, types.ExprString(e))
				operands.mayChange = true
			}
		case *ast.UnaryExpr:
			if n.Op == token.ARROW { // each receive gives a new value
				operands.mayChange = true
			}
		}
	}
	return operands
}

// A mutation is a statement or expression that may assign to a target.
type mutation struct {
	target  string    // the source text of the assigned expression
	end     token.Pos // the end of the statement or expression
	anyTime bool      // the time of the assignment is unknown, as through a pointer or in a function literal
}

// mutationsIn returns the mutations in a declaration, which may be nil. A definition is no mutation.
func mutationsIn(src *source, decl *ast.FuncDecl) []mutation {
	if decl == nil {
		return nil
	}
	var mutations []mutation
	ast.PreorderStack(decl, nil, func(n ast.Node, stack []ast.Node) bool {
		targets, anyTime := mutatedBy(src, n)
		for _, target := range targets {
			id, _ := target.(*ast.Ident) // nil for a field or an element
			isOmitted := target == nil   // as in `for range items`
			isDefinition := src.info().Defs[id] != nil
			if isOmitted || isDefinition {
				continue
			}
			mutations = append(mutations, mutation{
				target:  types.ExprString(ast.Unparen(target)),
				end:     n.End(),
				anyTime: anyTime || isCapturedIn(stack, src.object(id)),
			})
		}
		return true
	})
	return mutations
}

// mutatedBy returns the expressions that a node may assign to, and whether the time is unknown.
func mutatedBy(src *source, n ast.Node) (targets []ast.Expr, anyTime bool) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs, false
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}, false
	case *ast.RangeStmt: // the loop assigns in each iteration, so no single position is the time
		return []ast.Expr{n.Key, n.Value}, true
	case *ast.UnaryExpr:
		if n.Op == token.AND {
			return []ast.Expr{n.X}, true
		}
	case *ast.SelectorExpr:
		if takesAddress(src.info().Selections[n]) {
			return []ast.Expr{n.X}, true
		}
	}
	return nil, false
}

// takesAddress reports whether x.M stands for (&x).M. The selection may be nil.
func takesAddress(sel *types.Selection) bool {
	if sel == nil || sel.Kind() != types.MethodVal {
		return false
	}
	method := sel.Obj().(*types.Func)
	return isPointer(recvType(method.Signature())) && !isPointer(sel.Recv())
}

// isCapturedIn reports whether a function literal on the stack uses a variable without declaring it.
// A nil variable stands for a field or an element, which any literal may share.
func isCapturedIn(stack []ast.Node, variable types.Object) bool {
	return slices.ContainsFunc(stack, func(n ast.Node) bool {
		if _, isLiteral := n.(*ast.FuncLit); !isLiteral {
			return false
		}
		return variable == nil || variable.Pos() < n.Pos()
	})
}
