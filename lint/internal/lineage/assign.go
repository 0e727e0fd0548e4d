package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
)

// This file walks assignments. b.vars maps each variable to the node of its current value, so x = v only changes
// that map. The statement x.f = v adds a Part node for "f is v", and gives x the new node Update(old x, part).

// assignAll walks an assignment or a declaration. The operator may be =, := or one such as +=.
func (b *builder) assignAll(targets, sources []ast.Expr, op token.Token) {
	nodes := b.values(sources, len(targets))
	for i, target := range targets {
		node := nodes[i]
		if isCompound := op != token.ASSIGN && op != token.DEFINE; isCompound { // x += y is x = x + y
			old := b.value(target)
			node = b.addMix(b.operatorForm(op, b.Info.TypeOf(target)), old, node)
		}
		node = b.convert(node, b.typeAt(sources, i), b.Info.TypeOf(target))
		b.forgetOldValue(target)
		b.assign(target, node)
		if v := b.declaredReference(target); v != nil && i < len(sources) {
			b.trackReference(v, sources[i])
		}
	}
}

// forgetOldValue removes the facts that an assignment to a target invalidates. A variable no longer points
// to its old target. A struct loses its idempotency key if the embedded struct with that key is replaced.
func (b *builder) forgetOldValue(target ast.Expr) {
	switch e := target.(type) {
	case *ast.Ident:
		delete(b.pointsTo, b.object(e))
		delete(b.elementOf, b.object(e))
	case *ast.SelectorExpr: // p.Params = stripe.Params{} clears the key of p
		field, isField := b.object(e).(*types.Var)
		embedsKey := isField && field.Embedded() && b.holdsOf(field.Type()) == Carrier
		if embedsKey {
			b.update(e.X, b.namedPart(keyField, zero))
		}
	}
}

// assign gives a variable, a field or an element a new value. The target may be nil.
func (b *builder) assign(target ast.Expr, value int) {
	switch e := ast.Unparen(target).(type) {
	case *ast.Ident:
		b.assignVariable(b.object(e), value)
	case *ast.StarExpr:
		b.assign(e.X, value)
	case *ast.SelectorExpr:
		if sel := b.Info.Selections[e]; sel != nil { // x.f = v
			b.update(e.X, b.fieldPart(declaringStruct(sel), e.Sel.Name, value, e.Pos()))
		} else if v := b.object(e); v != nil && isGlobal(v) { // pkg.Variable = v
			b.addStore(v, value)
		} else { // the type of X is unknown
			b.update(e.X, b.fieldPart(nil, e.Sel.Name, value, e.Pos()))
		}
	case *ast.IndexExpr:
		b.update(e.X, b.entryPart(e.Index, value))
	}
}

func (b *builder) assignVariable(v types.Object, value int) {
	if v == nil { // the blank identifier
		return
	}
	switch {
	case b.pointsTo[v] != nil: // after p := &order, *p = x assigns to order
		b.assign(b.pointsTo[v], value)
	case isGlobal(v):
		b.addStore(v, value)
		b.vars[v] = value
	default:
		b.vars[v] = value
		if collection := b.elementOf[v]; collection != nil { // after p := &orders[i], a change of p changes orders
			const unknownIndex = zero
			b.update(collection, b.add(Node{Op: Part, In: []int{value, unknownIndex}}))
		}
	}
}

func (b *builder) addStore(global types.Object, value int) {
	b.add(Node{Op: Store, Key: globalKey(global), In: []int{value}})
}

// update gives a struct, a map or a list a new Update node that sets one Part, as in owner.f = v. The owner may be nil.
func (b *builder) update(owner ast.Expr, part int) {
	switch ast.Unparen(owner).(type) {
	case *ast.CallExpr, *ast.TypeAssertExpr: // r.Header()[k] = v changes r, and x.(*T).f = v changes x
		owner = b.referent(owner)
	}
	if owner == nil {
		return
	}
	old := b.value(owner)
	b.assign(owner, b.add(Node{Op: Update, In: []int{old, part}}))
}
