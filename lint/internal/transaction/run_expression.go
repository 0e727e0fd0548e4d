// This file interprets expressions.

package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// evaluate returns the first result of an expression.
func (r *run) evaluate(n *wiring.Node) valueSet { return r.evaluateAll(n)[0] }

// evaluateList returns one value for each node. The first node may give them all, as in a, b := f().
func (r *run) evaluateList(list []wiring.Node) []valueSet {
	values := make([]valueSet, len(list))
	isTuple := len(list) > 1 && list[1].Op == wiring.Result
	if !isTuple {
		for i := range list {
			values[i] = r.evaluate(&list[i])
		}
		return values
	}
	results := r.evaluateAll(&list[0])
	if len(results) == 1 && r.decidesTypeAssertion(results[0]) { // tx, ok := v.(*sql.Tx)
		results = append(results, results[0].truth().values())
	}
	for i := range values {
		values[i] = unknown() // stays if the expression has fewer results
	}
	copy(values, results)
	return values
}

// decidesTypeAssertion reports whether the interpreter can predict ok in tx, ok := v.(*sql.Tx). It can if v is nil
// or holds a transaction, and then assumes that ok equals v != nil.
func (r *run) decidesTypeAssertion(operand valueSet) bool {
	const wrapperDepth = 2 // the asserted type may be a struct around the transaction
	return operand.allOf(kindNil) || r.transactionsIn(wrapperDepth, operand) != nil
}

// evaluateAll returns all results of one expression, such as a call with several results. There is always at least
// one result.
func (r *run) evaluateAll(n *wiring.Node) (results []valueSet) {
	r.steps++
	if n.Op == wiring.Call {
		results = r.call(n)
	} else {
		results = []valueSet{r.operation(n)}
		r.request.usePoint(results[0], r.top.condition)
	}
	if len(results) == 0 {
		results = []valueSet{unknown(), unknown()} // two, so that v, ok := f() is not taken for a type assertion
	}
	results[0] = r.refineByType(results[0], n.Sort)
	r.top.condition.observe(n, results[0])
	return results
}

// refineByType makes a value a pool or a transaction if its static type says so.
func (r *run) refineByType(v valueSet, sort wiring.Sort) valueSet {
	switch {
	case sort == wiring.Pool && !v.allOf(kindNil): // nil stays nil, so that a test for nil can be decided
		return pool()
	case sort != wiring.Tx:
		return v
	case v.allOf(kindUnknown): // some transaction that the run did not begin
		return r.allocate(abstractValue{kind: kindTx})
	case len(v) == 1 && v[0].kind == kindExternal:
		v[0].kind = kindTx // in place, so that all aliases change
	}
	return v
}

// operation evaluates an expression that is not a call.
func (r *run) operation(n *wiring.Node) valueSet {
	switch n.Op {
	case wiring.Nil:
		return nilValue()
	case wiring.Text:
		return valueSet{{kind: kindConstant, text: n.Name, typeName: strings.Join(n.Names, " ")}}
	case wiring.Var:
		return r.readVariable(n)
	case wiring.Global:
		return r.readGlobal(n.Name)
	case wiring.Field:
		if hasOwner := len(n.Kids) == 1; hasOwner {
			return r.evaluate(n.Owner()).flatMap(func(a *abstractValue) valueSet { return r.field(a, n.Name) })
		}
	case wiring.Convert:
		return r.evaluate(n.Operand())
	case wiring.Copy:
		return r.copyOf(n.Operand())
	case wiring.Struct:
		return r.structLiteral(n)
	case wiring.Address: // after &x, the variable may change unseen
		r.assign(n.Operand(), unknown())
		return unknown()
	case wiring.Func, wiring.Method:
		return r.functionValue(n)
	case wiring.Literal:
		return r.closure(n)
	case wiring.Operator:
		return r.operator(n)
	case wiring.Error:
		return r.errorValue(n.Operand())
	}
	return r.opaque(n)
}

// readVariable returns the value of a local or captured variable.
func (r *run) readVariable(n *wiring.Node) valueSet {
	if c, defined := r.variable(n.Name); defined {
		return r.cells[c]
	}
	capturedBeforeRun := r.top.caller == nil && isClosure(r.top.fn) // the run has started in this closure
	if capturedBeforeRun && n.Sort != wiring.Data {
		// The variable existed before the run, like a package variable, and must have the same value at each read.
		return r.field(r.globals, n.Name)
	}
	return unknown()
}

// readGlobal names an external value after its variable, so that the value can be the key of a context.
func (r *run) readGlobal(name string) valueSet {
	v := r.field(r.globals, name)
	if v[0].kind == kindExternal && v[0].text == "" {
		v[0].text = name
	}
	return v
}

// copyOf copies a struct. A handle or a context stays the same value.
func (r *run) copyOf(original *wiring.Node) valueSet {
	return r.evaluate(original).flatMap(func(a *abstractValue) valueSet {
		isExternalStruct := a.kind == kindExternal && original.Sort == wiring.Any // the type is no handle, context or plain data
		if a.kind != kindStruct && !isExternalStruct {
			return valueSet{a}
		}
		return r.allocate(abstractValue{kind: kindStruct, text: a.text, from: valueSet{a}, fields: map[string]valueSet{}})
	})
}

func (r *run) structLiteral(n *wiring.Node) valueSet {
	fields := map[string]valueSet{}
	for _, field := range n.Kids {
		fields[field.Name] = r.evaluate(field.FieldValue())
	}
	return r.allocate(abstractValue{kind: kindStruct, text: n.Name, fields: fields})
}

// functionValue returns a declared function, or a method with its receiver.
func (r *run) functionValue(n *wiring.Node) valueSet {
	f := &abstractValue{kind: kindFunc, text: n.Name, code: n}
	if hasReceiver := len(n.Kids) > 0; hasReceiver {
		f.from = r.evaluate(n.Owner())
	}
	return valueSet{f}
}

// closure returns the value of a function literal. The closure may run after the functions around it have returned,
// so their frames must keep their variables.
func (r *run) closure(n *wiring.Node) valueSet {
	for f := r.top; f != nil; f = f.outer {
		f.captured = true
	}
	return valueSet{{kind: kindFunc, text: n.Name, code: n, frame: r.top}}
}

// operator evaluates a test for nil or a logical operator. The result of any other operator is unknown.
// Unlike Go, the run always evaluates both operands of && and ||.
func (r *run) operator(n *wiring.Node) valueSet {
	operands := r.evaluateList(n.Kids)
	if len(operands) == 0 {
		return unknown()
	}
	left, right := operands[0].truth(), operands[len(operands)-1].truth() // the same for a unary operator
	switch n.Name {
	case wiring.NotNil:
		mayBeEither := left.mayBeTrue && left.mayBeFalse
		if mayBeEither && n.Operand().Sort == wiring.Tx { // if s.tx != nil: the arm that runs depends on the caller
			r.assume(fieldCarrier)
		}
		return left.values()
	case "!":
		return left.not().values()
	case "&&":
		return left.and(right).values()
	case "||":
		return left.or(right).values()
	}
	return unknown()
}

// errorValue evaluates a sentinel such as ErrNotFound, or a call such as fmt.Errorf("…: %w", err).
func (r *run) errorValue(n *wiring.Node) valueSet {
	if n.Op != wiring.Call {
		return r.newError(n.Name, nil)
	}
	args := r.evaluateList(n.Args())
	return r.newError("", slices.Concat(args...))
}

// newError returns an error that remembers the request's first write so far.
// If some causes are errors, the result is these errors instead, because wrapping keeps their history.
func (r *run) newError(sentinel string, causes valueSet) valueSet {
	var wrapped valueSet
	for _, cause := range causes {
		if cause.kind == kindError {
			wrapped = join(wrapped, valueSet{cause})
		}
	}
	if wrapsErrors := wrapped.allOf(kindError); wrapsErrors { // false for the empty set
		return wrapped
	}
	return valueSet{{kind: kindError, text: sentinel, priorWrite: r.request.firstWrite(), frame: r.top}}
}

// opaque evaluates the operands of any other construct. A literal of a library's struct keeps their transactions.
func (r *run) opaque(n *wiring.Node) valueSet {
	inner := r.wrappedTransactions(r.evaluateList(n.Kids))
	isLibraryLiteral := n.Op == wiring.Opaque && n.Name == wiring.Foreign
	if isLibraryLiteral && inner != nil {
		// The text makes the value count as a field of the transactions, so a test for nil may have either result.
		return r.allocate(abstractValue{kind: kindDerived, text: "part", from: inner})
	}
	return unknown()
}
