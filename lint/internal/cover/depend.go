package cover

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A dependence says how a value follows from the key of the request. Only a probe makes one.
type dependence uint8

const (
	independent dependence = iota
	onKey                  // alone
	onAnswer               // of a store that is given the key
	onChoice               // of a constant by a fork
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
	return &object{dependence: onKey, known: m.know(m.probe.key)}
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
	d := min(max(onKey, strongest(recv), strongest(valuesOf(args))), onAnswer)
	if isStore(&n.Kids[0], site, recv) {
		d = onAnswer
	}
	for _, a := range args {
		if a.value != nil && a.value.target != nil {
			a.value.target.filled = d
		}
	}
	return d
}

// isStore reports whether a callee may remember keys. A plain function without effects and a
// regular expression only test the form of a key.
func isStore(callee *wiring.Node, site *link.Site, recv []*object) bool {
	return len(site.Effects) > 0 || callee.Op != wiring.Func ||
		len(recv) > 0 && strongest(recv) == independent && !strings.HasPrefix(callee.Name, "(*regexp.")
}

// tidiesKey reports whether a call only trims the key or changes its case.
func tidiesKey(callee *wiring.Node, args []argument) bool {
	return (strings.HasPrefix(callee.Name, "strings.Trim") || strings.HasPrefix(callee.Name, "strings.To")) && args[0].value.depends() == onKey
}

// result returns what is known of result i of a value that was just evaluated.
func (m *machine) result(of *wiring.Node, first *object, i int) *object {
	if of.Op == wiring.Call && i < len(m.results) {
		return m.results[i]
	}
	return &object{dependence: first.depends()}
}

// leave returns the first result of a function, and keeps what is known of each result.
func (m *machine) leave(f *frame) *object {
	first := join(f.returned...)
	if m.results = nil; m.method == "" || f.exits == nil {
		return first
	}
	for i := range f.exits[0].results {
		all := &object{}
		for _, e := range f.exits {
			all.either = append(all.either, e.values[i])
		}
		v := &object{dependence: all.depends(), known: all.constant(), moot: [2]bool{!all.shows(0), !all.shows(1)}}
		if m.probe != nil && m.probe.chosen(f.exits, i) {
			if v = (&object{dependence: onChoice}); i == 0 {
				first = join(first, v)
			}
		}
		m.results = append(m.results, v)
	}
	return first
}
