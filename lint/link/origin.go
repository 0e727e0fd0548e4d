package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// maxOrigins bounds the values visited for one question. Beyond it, the answer
// is unknown and all implementers of the interface count.
const maxOrigins = 256

// A typeSet holds the concrete types of an interface value; nil means unknown.
// An entry is true if some use gets that type alone, and false if a branch or a
// later assignment chooses it.
type typeSet map[string]bool

// origins traces interface values back to their concrete types.
type origins struct {
	program *Program
	stores  map[string][]*Site // by field or package variable
	callers map[*Func][]*Site
	cache   map[origin]typeSet
}

// A query says where a value is, and what is asked of it.
type query struct {
	in    *Func
	call  *Site  // the call that entered the function; nil: any
	field string // asks for the types of this field of the value
}

// An origin identifies a query about a value.
type origin struct {
	query
	kind          effects.Kind
	index         int
	text, of, typ string
}

func originOf(v effects.Value, q query) origin {
	if v.Kind == effects.Field || v.Kind == effects.Global {
		q.in, q.call = nil, nil
	}
	return origin{q, v.Kind, v.Index, v.Text, v.Of, v.Type}
}

func (o *origins) types(v effects.Value, q query) typeSet {
	key := originOf(v, q)
	types, ok := o.cache[key]
	if !ok {
		t := originTrace{o, typeSet{}, map[origin]bool{}}
		if t.visit(v, q, true) {
			types = t.found
		}
		o.cache[key] = types
	}
	return types
}

// An originTrace is one search for the types of a value.
type originTrace struct {
	*origins
	found   typeSet
	visited map[origin]bool
}

// visit adds the types of a value and reports whether all of them are known.
func (t originTrace) visit(v effects.Value, q query, alone bool) bool {
	if q.field == "" && t.program.types[v.Type] != nil {
		t.found[v.Type] = t.found[v.Type] || alone
		return true
	}
	if v.Of != "" {
		q.in, q.call, v.Of = t.program.enclosing(v.Of, q.in), nil, ""
	}
	key := originOf(v, q)
	if q.in == nil || len(t.visited) > maxOrigins {
		return false
	}
	if t.visited[key] {
		return true
	}
	t.visited[key] = true
	switch v.Kind {
	case effects.Param:
		return t.arguments(v.Index, q, alone)
	case effects.Field, effects.Global:
		return t.stored(v.Text, q.field, alone)
	case effects.Result:
		return v.Index < len(q.in.Sites) && t.results(q.in.Sites[v.Index], q.field, alone)
	case effects.Local:
		if strings.Contains(v.Text, "@") { // a variable that differs between branches
			return every(v.Parts, func(part effects.Value) bool { return t.visit(part, q, false) })
		}
		return q.field != "" && t.literal(v, q, alone)
	case effects.Recv:
		if q.field != "" {
			return t.stored(q.field, "", alone)
		}
		t.found[v.Text] = t.found[v.Text] || alone
		return true
	}
	return isNil(v)
}

// arguments visits what the callers pass for a parameter.
func (t originTrace) arguments(index int, q query, alone bool) bool {
	calls := t.callers[q.in]
	if q.call != nil {
		calls = []*Site{q.call}
	}
	return every(calls, func(s *Site) bool {
		direct := slices.ContainsFunc(s.candidates, func(c Target) bool { return c.Func == q.in && c.Arg < 0 })
		return direct && index < len(s.Args) && t.visit(s.Args[index], query{in: s.In, field: q.field}, alone)
	})
}

// stored visits what is assigned to a field or package variable.
func (t originTrace) stored(name, field string, alone bool) bool {
	stores := t.stores[name]
	alone = alone && (len(stores) == 1 || every(stores, inLiteral))
	return every(stores, func(s *Site) bool { return t.visit(s.Args[0], query{in: s.In, field: field}, alone) })
}

// results visits what a call returns.
func (t originTrace) results(call *Site, field string, alone bool) bool {
	return every(call.candidates, func(c Target) bool {
		returns := slices.DeleteFunc(slices.Clone(c.Returns), isNil)
		return c.Arg < 0 && len(c.Returns) < maxReturns && every(returns, func(r effects.Value) bool {
			return t.visit(r, query{c.Func, call, field}, alone && len(returns) == 1)
		})
	})
}

// literal visits what a struct literal gives a field that is never reassigned.
func (t originTrace) literal(v effects.Value, q query, alone bool) bool {
	stores := t.stores[q.field]
	i := slices.IndexFunc(stores, func(s *Site) bool { return s.In == q.in && s.Notes[note.Literal] == v.Text })
	return i >= 0 && every(stores, inLiteral) && t.visit(stores[i].Args[0], query{in: q.in, call: q.call}, alone)
}

func inLiteral(store *Site) bool { return store.Notes[note.Literal] != "" }

// maxReturns is the number of return values at which a summary stops recording them.
const maxReturns = 6

func isNil(v effects.Value) bool { return v.Kind == effects.Unknown && v.Text == note.Nil }

// every reports whether there are items and all of them pass the test.
func every[T any](items []T, test func(T) bool) bool {
	return len(items) > 0 && !slices.ContainsFunc(items, func(item T) bool { return !test(item) })
}

// enclosing returns the function with the key that contains a closure, or nil.
func (p *Program) enclosing(key string, closure *Func) *Func {
	if len(closure.Args) > 0 {
		key += "[" + strings.Join(closure.Args, ",") + "]"
	}
	return p.nodes[key]
}
