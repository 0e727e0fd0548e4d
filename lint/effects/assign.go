package effects

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/evctl/evctl/lint/internal/note"
)

// An assignWalker walks assignments and variable declarations. For a local variable, the walker remembers the
// assigned value. For any other target, such as a field, the walker records a [Flow], from which package link
// learns what the target may hold.
type assignWalker struct{ *walker }

func (w assignWalker) assignment(s *ast.AssignStmt) {
	if len(s.Lhs) != len(s.Rhs) {
		w.tupleAssignment(s.Lhs, s.Rhs[0])
		return
	}
	values := make([]Value, len(s.Rhs))
	for i, rhs := range s.Rhs {
		values[i] = w.exprs.walk(rhs)
	}
	for i, lhs := range s.Lhs {
		rhs, v := s.Rhs[i], values[i]
		if s.Tok == token.ADD_ASSIGN {
			v = concat(w.exprs.walk(lhs), v)
		}
		w.assign(lhs, rhs, v)
		if isBlank(lhs) {
			w.calls.noteDroppedError(rhs, v)
		}
		w.recordConversion(lhs, rhs, v)
	}
}

// tupleAssignment walks `a, b = f()`. Every target gets the value of the call.
func (w assignWalker) tupleAssignment(targets []ast.Expr, rhs ast.Expr) {
	v := w.exprs.walk(rhs)
	tuple, _ := w.typeOf(rhs).(*types.Tuple) // nil in ill-typed code; a nil tuple has the length 0
	for i, lhs := range targets {
		w.assign(lhs, rhs, v)
		if i < tuple.Len() {
			w.flows.convert(w.typeOf(lhs), tuple.At(i).Type())
		}
	}
	if errorTarget := targets[len(targets)-1]; isBlank(errorTarget) {
		w.calls.noteDroppedError(rhs, v)
	}
}

func (w assignWalker) declaration(s *ast.DeclStmt) {
	for _, spec := range varSpecs(s.Decl) {
		for i, rhs := range spec.Values {
			v := w.exprs.walk(rhs)
			for j, name := range spec.Names {
				receivesValue := j == i || len(spec.Values) == 1 // in var a, b = f(), both names receive the call
				if receivesValue {
					w.assign(name, rhs, v)
					w.recordConversion(name, rhs, v)
				}
			}
		}
	}
}

// recordConversion records the implicit conversion of a value to the type of its target.
func (w assignWalker) recordConversion(lhs, rhs ast.Expr, v Value) {
	if !isBlank(ast.Unparen(lhs)) {
		w.flows.intoType(w.typeOf(lhs), rhs, v)
	}
}

// assign handles lhs = rhs, where rhs has been walked and has the value v.
func (w assignWalker) assign(lhs, rhs ast.Expr, v Value) {
	switch lhs := ast.Unparen(lhs).(type) {
	case *ast.Ident:
		w.assignVariable(lhs, rhs, v)
	case *ast.SelectorExpr:
		w.assignField(lhs, rhs, v)
	case *ast.IndexExpr:
		w.assignElement(lhs, rhs, v)
	case *ast.StarExpr: // *p = v: pointers are not followed, so only the calls within p count
		w.exprs.walk(lhs.X)
	}
}

func (w assignWalker) assignVariable(lhs *ast.Ident, rhs ast.Expr, v Value) {
	variable := w.object(lhs)
	if variable == nil || isBlank(lhs) {
		return
	}
	if isError(variable.Type()) {
		w.errors.assign(variable, rhs, v)
	}
	if isGlobal(variable) {
		w.flows.intoGlobal(variable, rhs, v)
	} else {
		w.vars.setTyped(variable, v)
	}
}

// assignField handles x.f = rhs, and pkg.Variable = rhs. It records the flows into the field, and
// adds a site if the field is an idempotency key or an option of a library.
func (w assignWalker) assignField(lhs *ast.SelectorExpr, rhs ast.Expr, v Value) {
	target := w.exprs.walk(lhs)
	slot := target.Text // pkg.Type.field or pkg.Variable, if the target is stored
	if target.isStored() {
		w.flows.store(slot, w.typeOf(lhs), rhs, v, outsideLiteral)
		w.updateAddress(lhs.X, slot, v)
	}
	w.noteRowMark(lhs, v)
	w.recordKeyOrOption(lhs.Sel, target, v)
	if target.Kind == Field {
		w.flows.intoSlot(slot, w.typeOf(lhs), v)
	}
}

// recordKeyOrOption adds the site of x.field = v, if the field is catalogued or is named like a key. The abstract
// value of x.field is target. An option of pavedroad is recorded as an option of the struct x.
func (w assignWalker) recordKeyOrOption(field *ast.Ident, target, v Value) {
	slot, owner := target.Text, target.Base
	firstOptionSite := w.body.nextSite()
	if w.keys.isCataloguedField(slot) {
		w.keys.setCataloguedField(field.Pos(), slot, v)
	} else {
		w.keys.setByName(field.Pos(), v, field.Name)
	}
	if owner != nil {
		w.paved.assignOptions(firstOptionSite, *owner)
	}
}

// updateAddress updates the variable msg after an assignment such as msg.Subject = v.
func (w assignWalker) updateAddress(message ast.Expr, field string, v Value) {
	id, ok := message.(*ast.Ident)
	if !ok {
		return
	}
	variable := w.object(id)
	if current, ok := w.vars.values[variable]; ok {
		w.vars.set(variable, withAddress(current, field, v))
	}
}

// noteRowMark adds a site with the note Assigns if the code sets a field of one of its own types to a constant
// or a time. An outbox relay that saves whole rows marks a row as published this way:
//
//	row.PublishedAt = time.Now()
func (w assignWalker) noteRowMark(field *ast.SelectorExpr, v Value) {
	if !w.body.acceptsHints() {
		return
	}
	isOwnStruct := w.ownType(w.typeOf(field.X)) != ""
	isConstantOrTime := v.Kind == Const || isNamedOneOf(w.typeOf(field), "Time", "NullTime", "Timestamptz")
	if isOwnStruct && isConstantOrTime {
		w.body.addSite(Site{
			Pos:   w.position(field.Sel.Pos()),
			Notes: map[string]string{note.Assigns: field.Sel.Name},
			Args:  []Value{v.bounded()},
		})
	}
}

// assignElement handles x[key] = rhs. The elements of a container are not told apart, so the assignment counts
// as a flow into the field or package variable x.
func (w assignWalker) assignElement(lhs *ast.IndexExpr, rhs ast.Expr, v Value) {
	container := w.exprs.walk(lhs.X)
	key := w.exprs.walk(lhs.Index)
	if key.Kind == Const { // headers["Idempotency-Key"] = v
		w.keys.setByName(lhs.Index.Pos(), v, key.Text)
	}
	if container.isStored() {
		w.flows.intoSlot(container.Text, w.typeOf(lhs), v, key)
		w.flows.storeTexts(container.Text, w.typeOf(lhs), rhs, v)
	}
}
