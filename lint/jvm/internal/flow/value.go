package flow

import "cmp"

// A value is what is known of a slot of the stack or of a variable.
type value struct {
	typ      string // the most specific class that is known
	exact    bool   // it was created here, with that class
	text     string // the string, or the statement that it was made from
	literal  string // of a class literal
	self     bool   // it is this
	field    string // the field of this that holds it, as one does an injected bean
	param    int    // the routine's parameter that it is, from 1
	loaded   bool   // it is or holds the result of a read
	function *closure
	body     *closure // it is this, in the code of that object
	result   *Call    // whose result it is or is made of
}

// merge returns what is known where two paths meet.
func (v value) merge(other value) value {
	if v.typ == "" { // null
		return other
	}
	if other.typ != "" && other.typ != v.typ {
		v.typ, v.exact = object, false
	}
	v.text = cmp.Or(v.text, other.text)
	v.loaded = v.loaded || other.loaded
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

// pop returns unknown values where damaged code takes more than there is.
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

// join returns the state where s, which may be nil, meets another. It may change s.
func (s *state) join(other *state) *state {
	if s == nil {
		return &state{append([]value(nil), other.stack...), append([]value(nil), other.locals...), other.scope}
	}
	for i := range min(len(s.stack), len(other.stack)) {
		s.stack[i] = s.stack[i].merge(other.stack[i])
	}
	for i := range other.locals {
		s.store(i, s.load(i).merge(other.locals[i]))
	}
	return s
}
