package transaction

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A kind is what a thing is.
type kind int

const (
	unknown  kind = iota
	null          // nil, or a zero value
	constant      // text
	failure       // an error; text names its package variable
	outside       // existed before the run
	pool
	tx
	derived  // a database library made it from the value from
	object   // a struct of the type text with its fields, or a copy of from
	context  // the context from, with its fields as further values
	function // text with the receiver from, or the closure code
)

// A thing is one value at run time. Assignments to it are in the memory.
type thing struct {
	kind   kind
	text   string
	from   value
	fields map[string]value
	born   int

	code  *wiring.Node
	frame *frame // that a closure sees, or that made a failure

	refusal *Refusal // in dropCell

	given     bool // an outside thing comes from a parameter, and so may be a caller's transaction
	began     bool // an outside thing has begun a transaction, and so is taken for a pool
	begin     *use // of a transaction that the run began
	lent      bool // pavedroad commits the transaction
	savepoint bool // its commit leaves the transaction open
	wrote     *use // of a failure or a write's result: what was written before; none if nothing was
}

// A value is one of some things.
type value []*thing

// maxThings bounds the alternatives of a value; beyond it the value is unknown.
const maxThings = 12

func anything() value     { return value{{}} }
func nothing() value      { return value{{kind: null}} }
func text(s string) value { return value{{kind: constant, text: s}} }
func (v value) all(k kind) bool {
	return len(v) > 0 && !slices.ContainsFunc(v, func(t *thing) bool { return t.kind != k })
}

func (t *thing) equal(u *thing) bool {
	return t == u || t.kind == u.kind && t.kind <= failure && t.text == u.text && t.wrote == u.wrote
}

func (v value) has(t *thing) bool { return slices.ContainsFunc(v, t.equal) }

func (v value) equal(w value) bool { return len(v) == len(w) && len(union(v, w)) == len(v) }

func union(v, w value) value {
	for _, t := range w {
		if !v.has(t) {
			v = append(slices.Clip(v), t)
		}
	}
	if len(v) > maxThings {
		return anything()
	}
	return v
}

// each joins what a function makes of each alternative. Nil is left out, because its use would panic.
func (v value) each(f func(*thing) value) (out value) {
	for _, t := range v {
		if t.kind != null {
			out = union(out, f(t))
		}
	}
	if out == nil {
		return anything()
	}
	return out
}

// present reports whether a thing may be other than nil or false, and whether it may be nil or false.
func (t *thing) present() (may, mayNot bool) {
	switch t.kind {
	case null:
		return false, true
	case constant:
		return t.text != "false", t.text == "false"
	case unknown, outside:
		return true, true
	case tx:
		return true, t.begin == nil && !t.lent
	case derived:
		return true, t.text != "" || t.wrote != nil
	}
	return true, false
}

func (v value) present() (may, mayNot bool) {
	for _, t := range v {
		yes, no := t.present()
		may, mayNot = may || yes, mayNot || no
	}
	return may, mayNot
}

func truth(may, mayNot bool) value {
	switch {
	case may == mayNot:
		return anything()
	case may:
		return text("true")
	}
	return text("false")
}

// field returns a field of a thing, or a variable of a scope.
func (r *run) field(t *thing, name string) value {
	if v, ok := r.cells[cell{t, name}]; ok {
		return v
	}
	if v, ok := t.fields[name]; ok {
		return v
	}
	switch {
	case t.kind == object && t.from == nil:
		return nothing()
	case t.kind == object:
		return t.from.each(func(original *thing) value { return r.field(original, name) })
	case t.kind == outside:
		t.fields[name] = r.outside(t.given)
		t.fields[name][0].began = t.began // client.Order, in ent
		return t.fields[name]
	case t.kind == unknown && t.born == 0: // no scope; two reads of a field give one thing
		if t.fields == nil {
			t.fields = map[string]value{}
		}
		t.fields[name] = anything()
		return t.fields[name]
	case t.kind == tx || t.kind == pool || t.kind == derived:
		return r.make(thing{kind: derived, text: name, from: value{t}, wrote: t.wrote})
	}
	return anything()
}

func (r *run) make(t thing) value {
	r.clock++
	t.born = r.clock
	return value{&t}
}

func (r *run) outside(given bool) value {
	return value{{kind: outside, given: given, fields: map[string]value{}}}
}

// keyOf returns a text that is equal for equal keys of a context, or "" if the key is not known.
func keyOf(v value) string {
	switch t := v[0]; {
	case len(v) > 1:
	case t.kind == object && t.from != nil:
		return keyOf(t.from)
	case t.kind == constant || t.kind == object || t.kind == outside:
		return t.text
	}
	return ""
}

// lookup returns the value of a context. A context from outside is assumed to have none.
func (r *run) lookup(ctx value, key string) value {
	return ctx.each(func(t *thing) value {
		if v, ok := r.cells[cell{t, key}]; ok {
			return v
		}
		v, found := t.fields[key]
		switch {
		case t.kind == outside && key != "":
			r.assume(carrier(key))
			return nothing()
		case t.kind != context || key == "" || t.fields[""] != nil:
			return anything()
		case found:
			return v
		case t.from == nil:
			return nothing()
		}
		return r.lookup(t.from, key)
	})
}

// bound names the cell of a session or a context that has been put into a transaction.
const bound = "bound transaction"

// handle returns the transactions and pools that a statement on a value may run on.
func (r *run) handle(v value) value {
	return v.each(func(t *thing) value {
		own := r.cells[cell{t, bound}]
		if t.kind == context {
			own = r.lookup(value{t}, bound)
		}
		switch {
		case own.all(null) && t.kind == context:
			return value{{kind: pool}}
		case own != nil && slices.ContainsFunc(own, func(t *thing) bool { return t.kind == null }):
			return anything()
		case own != nil:
			return r.handle(own)
		case t.kind == derived || t.kind == object && t.from != nil && t.from[0].kind != object:
			return r.handle(t.from)
		case t.kind == tx || t.kind == pool || t.kind == outside || t.kind == unknown: // it may yet begin a transaction
			return value{t}
		}
		return anything()
	})
}

// held returns the transactions within values: in their fields and contexts, to a depth.
func (r *run) held(depth int, values ...value) (found value) {
	for _, t := range slices.Concat(values...) {
		if t.kind == tx || t.kind == derived && t.wrote == nil {
			if h := r.handle(value{t}); h.all(tx) {
				found = union(found, h)
			}
		} else if depth > 0 && (t.kind == object || t.kind == context) {
			found = union(found, r.held(depth, t.from))
			for name := range t.fields {
				found = union(found, r.held(depth-1, r.field(t, name)))
			}
		}
	}
	return found
}

// wrapped returns the transactions that a library's value is made of: directly, or within decorators.
func (r *run) wrapped(parts []value) value {
	return r.held(2, slices.DeleteFunc(slices.Concat(parts...), func(t *thing) bool { return t.kind == context }))
}
