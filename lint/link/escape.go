package link

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// Escapes reports whether the function with a key is passed, returned or stored as a value
// in a place from which no known call takes it.
func (p *Program) Escapes(key string) bool {
	var places []string
	for slot, flows := range p.into {
		if slices.ContainsFunc(flows, func(f effects.Flow) bool { return f.Func == key && !f.Typed }) {
			places = append(places, slot)
		}
	}
	if len(places) == 0 {
		return false
	}
	called := map[string]bool{}
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range f.Sites {
			for _, t := range s.Targets {
				if t.Key != key {
					continue
				}
				slots := s.slotsOf(s.Called)
				if t.Arg >= 0 {
					slots = s.parameters()
				}
				for _, slot := range slots {
					for _, from := range p.reach(slot).slots {
						called[from] = true
					}
				}
			}
		}
	}
	return slices.ContainsFunc(places, func(slot string) bool { return !called[slot] })
}

// slotsOf returns the slots that a value of the site's function is taken from.
func (s *Site) slotsOf(v effects.Value) (slots []string) {
	switch {
	case v.Kind == effects.Field || v.Kind == effects.Global:
		return []string{v.Text}
	case v.Kind == effects.Result && v.Of == "" && v.Index < len(s.In.Sites):
		made := s.In.Sites[v.Index]
		return append(made.parameters(), valueflow.Result(cmp.Or(made.Method, made.Func)))
	}
	for _, part := range v.Parts {
		slots = append(slots, s.slotsOf(part)...)
	}
	return slots
}

// parameters returns the slots of the callee's parameters.
func (s *Site) parameters() (slots []string) {
	for i := range s.Args {
		slots = append(slots, valueflow.Param(cmp.Or(s.Method, s.Func), i))
	}
	return slots
}
