package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// values evaluates a list, in which one expression may give several results.
func (r *run) values(list []wiring.Node) []value {
	out := make([]value, len(list))
	if len(list) < 2 || list[1].Op != wiring.Result {
		for i := range list {
			out[i] = r.value(&list[i])
		}
		return out
	}
	results := r.results(&list[0])
	if first := results[0]; len(results) == 1 && (first.all(null) || r.held(2, first) != nil) { // a type assertion
		results = append(results, truth(first.present()))
	}
	for i := range out {
		if out[i] = anything(); i < len(results) {
			out[i] = results[i]
		}
	}
	return out
}

func (r *run) value(n *wiring.Node) value { return r.results(n)[0] }

// results evaluates an expression, and completes its first result by its type.
func (r *run) results(n *wiring.Node) (out []value) {
	if r.steps++; n.Op == wiring.Call {
		out = r.call(n)
	} else {
		out = []value{r.operation(n)}
		r.usePoint(out[0])
	}
	if len(out) == 0 {
		out = []value{anything(), anything()}
	}
	switch v := out[0]; {
	case n.Sort == wiring.Pool && !v.all(null):
		out[0] = value{{kind: pool}}
	case n.Sort == wiring.Tx && v.all(unknown):
		out[0] = r.make(thing{kind: tx})
	case n.Sort == wiring.Tx && len(v) == 1 && v[0].kind == outside:
		v[0].kind = tx
	}
	r.top.condition.note(n, out[0])
	return out
}

func (r *run) operation(n *wiring.Node) value {
	switch n.Op {
	case wiring.Nil:
		return nothing()
	case wiring.Text:
		return text(strings.Join(append([]string{n.Name}, n.Names...), " "))
	case wiring.Var:
		if c, ok := r.variable(n.Name); ok {
			return r.cells[c]
		}
		if f := r.top; f.caller == nil && f.fn.Outer != "" && n.Sort != wiring.Data { // captured before the run
			return r.field(r.world, n.Name)
		}
		return anything()
	case wiring.Global:
		v := r.field(r.world, n.Name)
		if v[0].kind == outside && v[0].text == "" {
			v[0].text = n.Name
		}
		return v
	case wiring.Field:
		if len(n.Kids) == 1 {
			return r.value(&n.Kids[0]).each(func(t *thing) value { return r.field(t, n.Name) })
		}
	case wiring.Convert:
		return r.value(&n.Kids[0])
	case wiring.Copy:
		return r.value(&n.Kids[0]).each(func(t *thing) value {
			if t.kind != object && (t.kind != outside || n.Kids[0].Sort != wiring.Any) {
				return value{t}
			}
			return r.make(thing{kind: object, text: t.text, from: value{t}, fields: map[string]value{}})
		})
	case wiring.Struct:
		fields := map[string]value{}
		for _, field := range n.Kids {
			fields[field.Name] = r.value(&field.Kids[0])
		}
		return r.make(thing{kind: object, text: n.Name, fields: fields})
	case wiring.Address:
		r.assign(&n.Kids[0], anything())
		return anything()
	case wiring.Func, wiring.Method:
		t := thing{kind: function, text: n.Name, code: n}
		if len(n.Kids) > 0 {
			t.from = r.value(&n.Kids[0])
		}
		return value{&t}
	case wiring.Literal:
		for f := r.top; f != nil; f = f.outer {
			f.captured = true
		}
		return value{{kind: function, text: n.Name, code: n, frame: r.top}}
	case wiring.Operator:
		return r.operator(n)
	case wiring.Error:
		if e := &n.Kids[0]; e.Op == wiring.Call {
			return r.fail("", slices.Concat(r.values(e.Kids[1:])...))
		}
		return r.fail(n.Kids[0].Name, nil)
	}
	if inner := r.wrapped(r.values(n.Kids)); inner != nil && n.Op == wiring.Opaque && n.Name == wiring.Foreign {
		return r.make(thing{kind: derived, text: "part", from: inner})
	}
	return anything()
}

func (r *run) operator(n *wiring.Node) value {
	operands := r.values(n.Kids)
	if len(operands) == 0 {
		return anything()
	}
	may, mayNot := operands[0].present()
	also, alsoNot := operands[len(operands)-1].present()
	switch n.Name {
	case wiring.NotNil:
		if may && mayNot && n.Kids[0].Sort == wiring.Tx {
			r.assume(inField)
		}
		return truth(may, mayNot)
	case "!":
		return truth(mayNot, may)
	case "&&":
		return truth(may && also, mayNot || alsoNot)
	case "||":
		return truth(may || also, mayNot && alsoNot)
	}
	return anything()
}

// variable returns the cell of a variable that the function, or one around it, has defined.
func (r *run) variable(name string) (cell, bool) {
	for f := r.top; f != nil; f = f.outer {
		if c := (cell{f.scope, name}); r.cells[c] != nil {
			return c, true
		}
	}
	return cell{}, false
}

func (r *run) assign(to *wiring.Node, v value) {
	switch to.Op {
	case wiring.Var:
		if c, ok := r.variable(to.Name); ok {
			r.set(c, v)
		}
	case wiring.Global:
		r.set(cell{r.world, to.Name}, v)
	case wiring.Field:
		holders := r.value(&to.Kids[0])
		for _, t := range holders {
			switch {
			case t.kind == object || t.kind == outside:
				old := r.field(t, to.Name)
				if t.fields[to.Name] == nil {
					t.fields[to.Name] = old // so that held finds the field
				}
				if len(holders) == 1 {
					old = nil
				}
				r.set(cell{t, to.Name}, union(old, v))
			case t.kind == unknown:
				delete(t.fields, to.Name)
			case t.kind == derived && to.Sort != wiring.Data && (r.held(0, v) != nil || v.all(pool)): // session.Statement.ConnPool = tx
				for t.kind == derived && t.text != "" && len(t.from) == 1 {
					t = t.from[0]
				}
				r.set(cell{t, bound}, v)
			}
		}
	case wiring.Opaque: // through a pointer, or to an element
		for _, t := range slices.Concat(r.values(to.Kids)...) {
			if t.kind == object && len(to.Kids) == 1 {
				t.fields, t.from = map[string]value{}, anything()
			}
		}
	}
}
