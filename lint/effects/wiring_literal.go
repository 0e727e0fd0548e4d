package effects

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/wiring"
)

// compositeLiteral translates a composite literal. A slice becomes a List, and an own struct a Struct.
// Any other literal is opaque.
func (w *exprWirer) compositeLiteral(e *ast.CompositeLit) wiring.Node {
	t := w.typeOf(e)
	switch u := underlying(t).(type) {
	case *types.Slice:
		return node(wiring.List, "", w.values(e.Elts...)...)
	case *types.Struct:
		if ownType := w.ownType(t); ownType != "" {
			return node(wiring.Struct, ownType, w.structFields(e, u)...)
		}
	}
	return w.opaqueLiteral(e, t)
}

// structFields returns a Field node for each element of a struct literal.
func (w *exprWirer) structFields(e *ast.CompositeLit, t *types.Struct) (fields []wiring.Node) {
	for i, element := range e.Elts {
		if keyed, ok := element.(*ast.KeyValueExpr); ok {
			fields = append(fields, node(wiring.Field, lineage.LastName(keyed.Key), w.values(keyed.Value)...))
		} else if i < t.NumFields() {
			fields = append(fields, node(wiring.Field, t.Field(i).Name(), w.values(element)...))
		}
	}
	return fields
}

// opaqueLiteral translates a literal of a map, an array or a library's struct. The elements escape.
func (w *exprWirer) opaqueLiteral(e *ast.CompositeLit, t types.Type) wiring.Node {
	n := w.opaque(e)
	if isStruct(t) {
		n.Name = wiring.Foreign // marks a library's struct, which may carry a transaction among its elements
	}
	// A router in pavedroad's options does not escape, because pavedroad reads the idempotency key
	// before it passes a request to that router.
	if owner := named(t); owner != nil && isPaved(pkgPath(owner.Obj())) {
		n.Kids = slices.DeleteFunc(n.Kids, hasRouterOperand)
	}
	return n
}

// hasRouterOperand recognises an element such as Router: mux, whose operands are the key and the value.
func hasRouterOperand(element wiring.Node) bool {
	return slices.ContainsFunc(element.Kids, func(operand wiring.Node) bool { return operand.Shape == wiring.Router })
}
