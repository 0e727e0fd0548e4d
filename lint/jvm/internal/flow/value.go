package flow

import (
	"cmp"
	"slices"
)

// A value is an abstract value: the facts about a slot of the stack or a variable. The zero value is null or unknown.
type value struct {
	typ      string    // the most specific known class
	exact    bool      // the routine created the object, so its class is exactly typ
	text     string    // the text of a string, or of the SQL statement from which the value was made
	key      *KeyState // the idempotency key of request options that the routine has created; nil for other values
	literal  string    // the class that a class literal, such as Order.class, names
	self     bool      // the value is the routine's receiver, "this"
	field    string    // the name of the receiver's field from which the value was read, or ""
	param    int       // the number of the routine's parameter, from 1; 0 for other values
	loaded   bool      // the value is or holds the result of a database read
	from     *origin   // from where the value was reached; may be nil
	function *closure  // the closure that the value is, as seen by the code that creates or passes it
	body     *closure  // the closure whose "this" the value is, as seen inside the closure's own methods
	result   *Call     // the call that produced the value, such as the send that returned a future
}

// isParameter reports whether the value is a parameter of the routine.
func (v value) isParameter() bool { return v.param > 0 }

// isOwnField reports whether the value was read from a field of the routine's receiver, as an injected bean is.
func (v value) isOwnField() bool { return v.field != "" }

// isClosure reports whether the value is a known lambda, method reference or object with callbacks.
func (v value) isClosure() bool { return v.function != nil }

// merge returns the join of the values of two paths.
func (v value) merge(other value) value {
	if v.typ == "" { // null
		return other
	}
	if other.typ != "" && other.typ != v.typ {
		v.typ, v.exact = object, false
	}
	if v.key != other.key {
		v.key = nil
	}
	v.text = cmp.Or(v.text, other.text)
	v.loaded = v.loaded || other.loaded
	v.from = either(v, other)
	v.function = cmp.Or(v.function, other.function)
	v.result = cmp.Or(v.result, other.result)
	return v
}

// A state is the stack and the variables at an instruction.
type state struct {
	stack, locals []value
	scope         *scope
}

func (s *state) push(v value, slots int) {
	for range slots {
		s.stack = append(s.stack, v)
	}
}

// pop removes slots from the top of the stack and returns them, the deepest first.
// If damaged code pops more slots than the stack holds, the missing values are unknown.
func (s *state) pop(slots int) []value {
	popped := make([]value, slots)
	kept := max(len(s.stack)-slots, 0)
	copy(popped[slots-(len(s.stack)-kept):], s.stack[kept:])
	s.stack = s.stack[:kept]
	return popped
}

// maxLocals bounds the variables that are tracked.
const maxLocals = 512

func (s *state) load(local int) value {
	if local < len(s.locals) {
		return s.locals[local]
	}
	return value{}
}

func (s *state) store(local int, v value) {
	if local >= maxLocals {
		return
	}
	for len(s.locals) <= local {
		s.locals = append(s.locals, value{})
	}
	s.locals[local] = v
}

// join returns the join of two states. The receiver may be nil, and may be changed.
func (s *state) join(other *state) *state {
	if s == nil {
		return &state{stack: slices.Clone(other.stack), locals: slices.Clone(other.locals), scope: other.scope}
	}
	for i := range min(len(s.stack), len(other.stack)) {
		s.stack[i] = s.stack[i].merge(other.stack[i])
	}
	for i := range other.locals {
		s.store(i, s.load(i).merge(other.locals[i]))
	}
	return s
}
