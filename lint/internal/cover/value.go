package cover

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// An object is one value of the running program. The zero object is unknown, but equal to
// itself. A nil *object is Go's nil.
type object struct {
	text string // of a constant
	typ  string // of the repository

	code *wiring.Node     // of a function
	vars map[string]*cell // that the function captures
	recv []*object        // the receiver of a method

	fields map[string]*cell
	made   bool // the run saw it being made, so every use of it is seen

	list   bool
	items  []*object // of a list
	either []*object // it is one of these
	wraps  []*object // the handlers that a library's handler passes requests to
	guard  bool      // a library's middleware or handler that reads the key

	known constant
	shape wiring.Shape
	born  *region
	router
}

// A cell is a variable or a field.
type cell struct {
	value *object
	lost  bool // its address is taken
}

// A region is code that runs on some paths only. What it does holds until it is closed.
type region struct {
	outer  *region
	closed bool
	cells  []*cell             // that the region assigns, in order
	held   map[*cell][]*object // each value that a cell had in the region, and before it
}

// maxAlternatives bounds the values that a cell may hold. Beyond it the value is unknown.
const maxAlternatives = 16

// join returns a value that is one of the values. Nil counts only where using it does not panic.
func join(values ...*object) *object {
	var all []*object
	for _, v := range values {
		alternatives := []*object{v}
		if v != nil && v.typ == "" && len(v.either) > 0 && slices.ContainsFunc(values, func(other *object) bool { return other != v && other != nil }) {
			alternatives = v.either
		}
		for _, one := range alternatives {
			if one != nil && !slices.Contains(all, one) {
				all = append(all, one)
			}
		}
	}
	switch {
	case len(all) == 0:
		return nil
	case slices.Contains(values, nil) && slices.ContainsFunc(all, func(v *object) bool { return v.list || v.text != "" || v.constant() != "" }):
		all = append(all, &object{})
	case len(all) == 1:
		return all[0]
	}
	return &object{either: all}
}

func (m *machine) open() { m.region = &region{outer: m.region, held: map[*cell][]*object{}} }

// closeTo closes the regions inside of one.
func (m *machine) closeTo(outer *region) {
	for m.region != outer {
		r := m.region
		r.closed, m.region = true, r.outer
		for _, c := range r.cells {
			values := r.held[c]
			c.value = values[0]
			v := join(values...)
			if m.steps += len(values); v != nil && len(v.either) > maxAlternatives {
				m.escape(v.either...)
				v = &object{}
			}
			m.set(c, v)
		}
	}
}

func (m *machine) set(c *cell, v *object) {
	if c.lost {
		m.escape(v)
	}
	if m.region.held[c] == nil {
		m.region.cells, m.region.held[c] = append(m.region.cells, c), []*object{c.value}
	}
	m.region.held[c], c.value = append(m.region.held[c], v), v
}

func (c *cell) get() *object {
	if c.lost {
		return &object{}
	}
	return c.value
}

// field returns a field of an object. The alternatives of the object escape, because the
// field is none of theirs.
func (m *machine) field(of *object, name string) *cell {
	if of == nil {
		return &cell{lost: true}
	}
	if of.fields == nil {
		of.fields = map[string]*cell{}
	}
	if of.fields[name] == nil {
		m.escape(of.either...)
		if of.fields[name] = new(cell); !of.made || of.typ == "" {
			of.fields[name].value = &object{}
		}
		m.fields[name] = append(m.fields[name], of.fields[name])
	}
	return of.fields[name]
}

// store assigns to a field. An object of unknown origin may be any other.
func (m *machine) store(of *object, name string, v *object) {
	c := m.field(of, name)
	if of == nil || !of.made || of.typ == "" {
		m.escape(v)
		m.steps += len(m.fields[name]) / 64
		for _, other := range m.fields[name] {
			if other != c && other.value.isKnown() {
				m.escape(other.value)
				m.set(other, &object{})
			}
		}
	}
	m.set(c, v)
}

// isKnown reports whether a proof could rest on a value.
func (v *object) isKnown() bool {
	return v != nil && (v.made || v.guard || v.list || v.code != nil || v.parent != nil || v.text != "" || len(v.uses)+len(v.either)+len(v.wraps)+len(v.fields) > 0)
}

// hasFields reports whether a value is or holds a struct that the run made.
func (v *object) hasFields() bool {
	return v != nil && (v.made || slices.ContainsFunc(slices.Concat(v.items, v.either), (*object).hasFields))
}

// clone copies a struct.
func (m *machine) clone(v *object) *object {
	if v == nil || !v.made || v.typ == "" {
		m.escape(v)
		return &object{}
	}
	copied := &object{typ: v.typ, made: true}
	for name, c := range v.fields {
		*m.field(copied, name) = *c
	}
	return copied
}

// parts returns the values that an object holds.
func (v *object) parts() []*object {
	parts := slices.Concat(v.items, v.either, v.wraps)
	for _, name := range slices.Sorted(maps.Keys(v.fields)) {
		parts = append(parts, v.fields[name].value)
	}
	return parts
}

// escape gives values to code that is not followed. That code may call a function with
// anything, change a list, and send a handler requests that no middleware saw.
func (m *machine) escape(values ...*object) {
	for _, v := range values {
		if v == nil || m.escaped[v] || v.text != "" {
			continue
		}
		m.escaped[v], v.list = true, false
		switch {
		case v.code != nil && v.shape != wiring.Handler && v.typ == "":
			m.perhaps(func() { m.escape(m.invoke(v, nil)) })
		case v.made || v.code != nil || v.parent != nil || len(v.parts()) > 0:
			m.exposed = append(m.exposed, v)
			m.escape(slices.Concat(v.items, v.either)...)
		}
	}
}
