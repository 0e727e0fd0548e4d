package tags

// A State is the result of a subschema for all values of one case.
//
// Only a tag decides a subschema that has open parts: beside {} in an anyOf, the other
// branches keep their names. A subschema that names another member is open.
type State uint8

// The states. That of a conjunction is the least of its parts.
const (
	Refuted State = iota // false because of the tag
	Open                 // it depends on more than the tag
	Never                // false for every object
	Implied              // true because of the tag
	Always               // true for every object
)

// Of returns Implied or Refuted.
func Of(holds bool) State {
	if holds {
		return Implied
	}
	return Refuted
}

// Not returns the state of the negation.
func (s State) Not() State { return [...]State{Implied, Open, Always, Refuted, Never}[s] }

// Holds reports whether the subschema is true for all values of the case.
func (s State) Holds() bool { return s >= Implied }

// Fails reports whether the subschema is false for all values of the case.
func (s State) Fails() bool { return s.Not().Holds() }

// AllOf returns the state of a conjunction.
func AllOf(parts []State) State {
	s := Always
	for _, part := range parts {
		s = min(s, part)
	}
	return s
}

// AnyOf returns the state of a disjunction.
func AnyOf(branches []State) State {
	none := Always
	for _, s := range branches {
		none = min(none, s.Not())
	}
	return none.Not()
}

// OneOf returns the state of a choice in which a true branch does not settle the others:
// a oneOf, or the alternatives that the branches of the enclosing object give a member.
func OneOf(branches []State) State {
	last, possible, standing := Never, 0, 0
	for _, s := range branches {
		if s != Never {
			last, possible = s, possible+1
		}
		if !s.Fails() {
			standing++
		}
	}
	if possible <= 1 || standing == 0 {
		return last
	}
	return Open
}

// ExactlyOne returns the state of a oneOf in the schema of the tag itself.
func ExactlyOne(branches []State) State {
	holding, open := 0, false
	for _, s := range branches {
		if open = open || s == Open; s.Holds() {
			holding++
		}
	}
	if open && holding < 2 {
		return Open
	}
	return Of(holding == 1)
}
