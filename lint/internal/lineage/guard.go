package lineage

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// A guard is a path condition: the value of a node is one of some string constants. In the first arm of
// the following statement, the guard is that kind is "created" or "updated".
//
//	if kind == "created" || kind == "updated" {
type guard struct {
	node   int
	values []string
}

// assume adds Guard nodes, which hold for the nodes that follow.
func (b *builder) assume(guards []guard) {
	for _, g := range guards {
		text := strings.Join(g.values, valueSeparator)
		b.guard = b.add(Node{Op: Guard, Text: text, With: []int{g.node}, Guard: b.guard})
	}
}

// guarded adds a Block around the nodes that walk adds. The guards hold within the Block.
func (b *builder) guarded(guards []guard, walk func()) {
	outer := b.guard
	b.assume(guards)
	b.within(Block, walk)
	b.guard = outer
}

// equals returns the guard that a node equals an expression, or nil if the expression is no string constant.
func (s *Source) equals(node int, e ast.Expr) []guard {
	if text, ok := s.constant(e); ok && isString(s.Info.TypeOf(e)) {
		return []guard{{node, []string{text}}}
	}
	return nil
}

// implied returns the guards that hold if a condition has an outcome. The condition must have been walked.
func (b *builder) implied(condition ast.Expr, outcome bool) []guard {
	switch c := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		if c.Op == token.NOT {
			return b.implied(c.X, !outcome)
		}
	case *ast.BinaryExpr:
		switch {
		case c.Op == token.LAND && outcome, c.Op == token.LOR && !outcome: // both operands have the outcome
			return slices.Concat(b.implied(c.X, outcome), b.implied(c.Y, outcome))
		case c.Op == token.LAND, c.Op == token.LOR: // at least one operand has the outcome
			return b.disjunction(b.implied(c.X, outcome), b.implied(c.Y, outcome))
		case c.Op == token.EQL && outcome, c.Op == token.NEQ && !outcome:
			return b.equalities[c]
		}
	}
	return nil
}

// disjunction returns the guards that hold if either of two lists holds. Only a value that both lists restrict has a guard.
func (b *builder) disjunction(first, second []guard) (guards []guard) {
	for _, x := range first {
		for _, y := range second {
			if isSameValue := b.graph.Identity(x.node) == b.graph.Identity(y.node); isSameValue {
				guards = append(guards, guard{x.node, slices.Concat(x.values, y.values)})
			}
		}
	}
	return guards
}

// caseGuards returns the guards that hold in a case clause. tag is the node of the switch's tag, or noTag.
func (b *builder) caseGuards(clause *ast.CaseClause, tag int) (guards []guard) {
	for i, e := range clause.List {
		var matched []guard
		if tag == noTag { // case kind == "paid":
			matched = b.implied(e, true)
		} else { // case "paid":
			matched = b.equals(tag, e)
		}
		if i == 0 {
			guards = matched
		} else { // case a, b: is a || b
			guards = b.disjunction(guards, matched)
		}
	}
	return guards
}
