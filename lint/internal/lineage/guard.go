package lineage

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// A guard says that a node is one of some constants.
type guard struct {
	node   int
	values []string
}

// Values returns the constants of a Guard.
func (n *Node) Values() []string { return strings.Split(n.Text, "\x00") }

// assume makes guards hold for the nodes that follow.
func (b *builder) assume(guards []guard) {
	for _, g := range guards {
		b.guard = b.add(Node{Op: Guard, Text: strings.Join(g.values, "\x00"), With: []int{g.node}, Guard: b.guard})
	}
}

// guarded adds a Block around the nodes of a walk, for which guards hold.
func (b *builder) guarded(guards []guard, walk func()) {
	outer := b.guard
	b.assume(guards)
	b.within(Block, walk)
	b.guard = outer
}

// equals returns the guard that a node is an expression, if that is a constant text.
func (b *builder) equals(node int, e ast.Expr) []guard {
	if text, ok := b.constant(e); ok && isText(b.Info.TypeOf(e)) {
		return []guard{{node, []string{text}}}
	}
	return nil
}

// implied returns the guards that hold if a condition, which has been added, has an outcome.
func (b *builder) implied(condition ast.Expr, outcome bool) []guard {
	switch c := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		if c.Op == token.NOT {
			return b.implied(c.X, !outcome)
		}
	case *ast.BinaryExpr:
		switch {
		case c.Op == token.LAND && outcome, c.Op == token.LOR && !outcome:
			return slices.Concat(b.implied(c.X, outcome), b.implied(c.Y, outcome))
		case c.Op == token.LAND, c.Op == token.LOR:
			return b.either(b.implied(c.X, outcome), b.implied(c.Y, outcome))
		case c.Op == token.EQL && outcome, c.Op == token.NEQ && !outcome:
			return b.equalities[c]
		}
	}
	return nil
}

// either returns the guards that hold if one of two lists does.
func (b *builder) either(first, second []guard) (out []guard) {
	for _, x := range first {
		for _, y := range second {
			if b.graph.Identity(x.node) == b.graph.Identity(y.node) {
				out = append(out, guard{x.node, slices.Concat(x.values, y.values)})
			}
		}
	}
	return out
}

// selects returns the guards of a clause. The node tag is the value of the switch, or negative if it has none.
func (b *builder) selects(clause *ast.CaseClause, tag int) (guards []guard) {
	for i, e := range clause.List {
		implied := b.implied(e, true)
		if tag >= 0 {
			implied = b.equals(tag, e)
		}
		if i > 0 {
			implied = b.either(guards, implied)
		}
		guards = implied
	}
	return guards
}

func fallsThrough(clause *ast.CaseClause) bool {
	return slices.ContainsFunc(clause.Body, func(s ast.Stmt) bool {
		branch, ok := s.(*ast.BranchStmt)
		return ok && branch.Tok == token.FALLTHROUGH
	})
}
