package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
)

// statements walks a list of statements. A statement such as `if kind != "paid" { return }` establishes
// a path condition (b.guard), which holds to the end of the list. b.vars is nil in unreachable code.
func (b *builder) statements(list []ast.Stmt) {
	varsAtStart := b.vars
	outerGuard := b.guard
	for _, s := range list {
		if _, labeled := s.(*ast.LabeledStmt); labeled { // a goto may come here from anywhere
			b.guard = outerGuard
			if !b.vars.reachable() { // only a goto leads here, and the values at the start of the list stand in for its values
				b.vars = maps.Clone(varsAtStart)
			}
		}
		b.statement(s)
	}
	b.guard = outerGuard
}

// statement walks a statement, unless the statement is nil or unreachable.
func (b *builder) statement(s ast.Stmt) {
	if !b.vars.reachable() {
		return
	}
	switch s := s.(type) {
	case *ast.BlockStmt:
		b.statements(s.List)
	case *ast.LabeledStmt:
		b.statement(s.Stmt)
	case *ast.ExprStmt:
		b.value(s.X)
	case *ast.GoStmt:
		b.value(s.Call)
	case *ast.DeferStmt:
		b.value(s.Call)
	case *ast.SendStmt:
		b.add(Node{Op: Store, In: []int{b.value(s.Value)}}) // a Store without a variable: the value leaves the function
	case *ast.IncDecStmt:
		b.assign(s.X, b.addUnknown("the counter "+types.ExprString(s.X)))
	case *ast.AssignStmt:
		b.assignAll(s.Lhs, s.Rhs, s.Tok)
	case *ast.DeclStmt:
		for _, spec := range s.Decl.(*ast.GenDecl).Specs {
			if spec, ok := spec.(*ast.ValueSpec); ok {
				b.declare(spec)
			}
		}
	case *ast.ReturnStmt:
		b.returnStmt(s)
	case *ast.BranchStmt:
		b.jump(s)
	case *ast.IfStmt:
		b.ifStmt(s)
	case *ast.ForStmt:
		b.forStmt(s)
	case *ast.RangeStmt:
		b.rangeStmt(s)
	case *ast.SwitchStmt:
		b.statement(s.Init)
		b.clauses(s.Body, s.Tag)
	case *ast.TypeSwitchStmt:
		b.statement(s.Init)
		b.clauses(s.Body, typeSwitchSubject(s))
	case *ast.SelectStmt:
		b.clauses(s.Body, nil)
	}
}

// declare walks the declaration of some variables as an assignment.
func (b *builder) declare(spec *ast.ValueSpec) {
	var names []ast.Expr
	for _, name := range spec.Names {
		names = append(names, name)
	}
	b.assignAll(names, spec.Values, token.DEFINE)
}

// jump walks break, continue, goto or fallthrough. A jump to a label may skip the rest of the function.
func (b *builder) jump(s *ast.BranchStmt) {
	if s.Tok == token.FALLTHROUGH { // skips no code; clauses leads the path into the next clause
		return
	}
	if s.Tok == token.CONTINUE {
		b.continues = append(b.continues, b.vars)
	} else {
		b.jumps = append(b.jumps, b.vars)
	}
	b.vars = nil // the code that follows is unreachable
	b.farthestJump = max(b.farthestJump, leavesIteration)
	if s.Label != nil {
		b.farthestJump = leavesFunction
	}
}

// typeSwitchSubject returns the expression x.(type) of a type switch.
func typeSwitchSubject(s *ast.TypeSwitchStmt) ast.Expr {
	switch header := s.Assign.(type) {
	case *ast.AssignStmt:
		return header.Rhs[0]
	case *ast.ExprStmt:
		return header.X
	}
	return nil
}
