package cover

import (
	"maps"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// eval returns the abstract value of an expression. A statement is executed, and has an unknown value.
func (in *interpreter) eval(f *frame, n *wiring.Node) *value {
	in.steps++
	if in.unreachable || in.exhausted() {
		return nil
	}
	switch n.Op {
	case wiring.Nil:
		return nil
	case wiring.Text:
		return &value{text: n.Name, known: in.ifFolding(literal(n.Name))}
	case wiring.Verb: // r.Method
		return &value{known: in.ifFolding(literal(in.method))}
	case wiring.Error:
		in.eval(f, n.Operand()) // only for its side effects
		return &value{known: in.ifFolding(notNil)}
	case wiring.Operator:
		return in.evalOperator(f, n)
	case wiring.Var:
		return in.cellOf(f, n).load()
	case wiring.Global, wiring.Field:
		return in.loadShared(in.cellOf(f, n))
	case wiring.Address: // after &x, the variable may be read and changed unseen
		c := in.cellOf(f, n.Operand())
		c.untracked = true
		in.escape(c.value)
		return unknown()
	case wiring.Copy:
		return in.copyStruct(in.eval(f, n.Operand()))
	case wiring.Struct:
		return in.evalStruct(f, n)
	case wiring.Convert:
		return convert(in.eval(f, n.Operand()), n.Name)
	case wiring.List:
		return &value{isList: true, items: in.evalAll(f, n.Kids)}
	case wiring.Spread:
		return in.eval(f, n.Operand())
	case wiring.Func, wiring.Method:
		return in.funcValue(n, in.evalAll(f, n.Kids))
	case wiring.Literal:
		return &value{code: n, captured: maps.Clone(f.vars), shape: n.Shape}
	case wiring.Call:
		return in.evalCall(f, n)
	case wiring.Opaque: // any construct that is not modelled
		operands := in.evalAll(f, n.Kids)
		in.escape(operands...)
		return &value{shape: derivedShape(operands)}
	case wiring.ReadKey:
		return in.bindKey(f, n)
	}
	in.execute(f, n)
	return unknown()
}

// evalAll evaluates expressions or statements in order. A spread list, as in f(list...), gives its elements.
func (in *interpreter) evalAll(f *frame, nodes []wiring.Node) []*value {
	values := []*value{}
	for i := range nodes {
		v := in.eval(f, &nodes[i])
		if nodes[i].Op == wiring.Spread {
			values = append(values, in.spread(v)...)
		} else {
			values = append(values, v)
		}
	}
	return values
}

// spread returns the values that a list gives in f(list...).
func (in *interpreter) spread(list *value) []*value {
	switch {
	case in.pairing: // a middleware counts even if only some paths add it to the list
		return possibleItems(list)
	case list == nil:
		return nil
	case list.isList:
		return list.items
	}
	in.escape(list)
	return []*value{unknown()} // one unknown value stands for all elements
}

// cellOf returns the cell that an expression names. Any other expression gets a temporary, untracked cell.
func (in *interpreter) cellOf(f *frame, n *wiring.Node) *cell {
	switch n.Op {
	case wiring.Var:
		return f.variable(n.Name)
	case wiring.Global:
		return in.global(n.Name)
	case wiring.Field:
		owner := in.eval(f, n.Owner())
		return in.field(owner, n.Name)
	}
	return &cell{value: in.eval(f, n), untracked: true}
}

// loadShared returns the value of a field or a package variable.
// A constant there is forgotten, because external code may have replaced the constant.
func (in *interpreter) loadShared(c *cell) *value {
	v := c.load()
	switch {
	case v.constant() == noConstant: // nothing to forget; v may be nil
		return v
	case v.allocated: // a struct has the constant notNil, but stays whole because the proof needs its fields
		return v
	case in.isIntactKey(v):
		return v
	}
	return &value{text: v.text} // the text may still name a header
}

// evalStruct evaluates a struct literal.
func (in *interpreter) evalStruct(f *frame, n *wiring.Node) *value {
	v := &value{typeName: n.Name, allocated: true, known: in.ifFolding(notNil)}
	for _, field := range n.Kids {
		c := in.field(v, field.Name)
		c.value = in.eval(f, field.FieldValue())
	}
	return v
}

// convert returns a value as a named type of the repository, which gives the value the methods of that type.
func convert(v *value, typeName string) *value {
	switch {
	case v.isFunc():
		return &value{typeName: typeName, code: v.code, captured: v.captured, receiver: v.receiver, shape: v.shape}
	case v != nil && v.isList: // a list stays the same value, so that its elements stay known
		return v
	}
	return &value{typeName: typeName, alternatives: []*value{v}}
}

// bindKey executes a call that copies the key into a field, such as c.ShouldBindHeader(&headers).
// The result is the call's error.
func (in *interpreter) bindKey(f *frame, n *wiring.Node) *value {
	in.keyRead = true
	target := in.eval(f, n.Owner())
	in.storeField(target, n.Name, in.key())
	if n.Required && in.key().known == missingKey { // the binding fails without the header
		return &value{known: notNil}
	}
	return unknown()
}
