package cover

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A dependence says how a value follows from the key of the request. Only a probe makes one.
type dependence uint8

const (
	independent dependence = iota
	onAnswer               // of code that is given the key and is not followed, such as a store
	onKey
)

// depends returns the strongest dependence that a value may have.
func (v *object) depends() dependence {
	if v == nil {
		return independent
	}
	return max(v.dependence, strongest(v.either))
}

func strongest(values []*object) (d dependence) {
	for _, v := range values {
		d = max(d, v.depends())
	}
	return d
}

// key returns the value of the key.
func (m *machine) key() *object {
	if m.probe == nil {
		return &object{}
	}
	return &object{dependence: onKey}
}

// answer returns how the results of a call that is not followed depend on the key, and gives the
// same dependence to the variables that the call may fill. Only data brings the key into a call; a
// logger or a context that holds the key does not. The repository's code may decide by its other
// arguments alone, so with such arguments it counts only if it has an effect, as a store has.
func (m *machine) answer(n *wiring.Node, site *link.Site, recv []*object, args []argument) dependence {
	if m.probe == nil || n.Kind == wiring.Context {
		return independent
	}
	given, other := strongest(recv) != independent, false
	for _, a := range args {
		values, data := []*object{a.value}, a.kind == wiring.Data
		if a.value != nil && a.value.made {
			values, data = a.value.parts(), true
		}
		given = given || data && strongest(values) != independent
		other = other || a.kind != wiring.Context && slices.ContainsFunc(values, func(v *object) bool {
			return v != nil && v.text == "" && v.depends() == independent
		})
	}
	if !given || other && len(site.Targets) > 0 && len(site.Effects) == 0 {
		return independent
	}
	for _, a := range args {
		if a.value != nil && a.value.target != nil {
			a.value.target.filled = onAnswer
		}
	}
	return onAnswer
}

// result returns the dependence of result i of a value that was just evaluated.
func (m *machine) result(of *wiring.Node, first *object, i int) dependence {
	if of.Op == wiring.Call && i < len(m.results) {
		return m.results[i]
	}
	return first.depends()
}

// leave returns the first result of a function, and keeps the dependence of each result.
func (m *machine) leave(f *frame) *object {
	first := join(f.returned...)
	if m.results = f.results; m.probe == nil {
		return first
	}
	for i := range m.results {
		if m.probe.chosen(f.exits, i) {
			if m.results[i] = onKey; i == 0 {
				first = join(first, m.key())
			}
		}
	}
	return first
}
