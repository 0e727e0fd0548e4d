package lenient

import (
	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// closed states that a value at the location holds no unknown names, there and
// below.
func (l *Lens) closed(at location) logic.Ref {
	if r, ok := l.closing[at]; ok {
		return r
	}
	if at.words == l.beyond {
		return l.tooLarge()
	}
	f := l.facts(at.words)
	switch {
	case at.words == logic.True || f.free && !f.arrays:
		return l.always()
	case len(l.known)-l.before.known > maxPlaces || !l.spend(1):
		return l.tooLarge()
	}
	cell := l.graph.Cell()
	l.closing[at] = cell
	var parts []logic.Ref
	if s := l.split(Place{reader: at, writer: at}); s != nil {
		parts = l.closedCases(s)
	} else if !f.free {
		parts = l.closedMembers(at, f)
	}
	if f.arrays {
		for _, c := range l.items(0, logic.Endless, f.indices) {
			parts = append(parts, l.every(c, l.closed(l.next(at, c.step))))
		}
	}
	l.graph.Set(cell, l.graph.And(parts...))
	return cell
}

func (l *Lens) closedMembers(at location, f *facts) (parts []logic.Ref) {
	known := f.knows(l.table)
	if !known.Everything() {
		parts = append(parts, l.graph.Every(l.table.Outside(known), l.never()))
	}
	classes, ok := l.deepMembers(f, f)
	if !ok {
		return []logic.Ref{l.tooLarge()}
	}
	for _, c := range classes {
		if c.step.in(known) != logic.No {
			parts = append(parts, l.every(c, l.closed(l.next(at, c.step))))
		}
	}
	return parts
}

// What the lens does not work out.
const (
	tooLarge  = "patterns or nested alternatives give too many sets of known property names"
	unmatched = "which names match a pattern with a back-reference or a look-behind"
)

// tooLarge stands for more places, or patterns at one, than the lens tells apart.
func (l *Lens) tooLarge() logic.Ref { return l.doubt(tooLarge) }

// doubt returns an atom that nobody can judge. What it stands for differs from
// call to call, so no two of these may cancel.
func (l *Lens) doubt(about string) logic.Ref {
	l.doubts++
	return l.graph.Node(logic.Node{Kind: logic.Opaque, Text: about, N: l.doubts})
}
