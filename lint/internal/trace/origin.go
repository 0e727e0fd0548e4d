package trace

import "github.com/evctl/evctl/lint/internal/lineage"

// Origins returns the values at which the traces from a value end: constants, literals, computed values,
// results of calls without a body, and parameters. An After among them is a call that may have changed the value.
// There is at least one origin.
func (w Walk) Origins(v Value) []Value {
	w.beginQuery()
	defer w.endQuery()
	v = Value{Ref: v.Ref, Path: v.Path} // clears Type, Open and Lost of an earlier query
	s := originSearch{Walk: w, seen: map[Key]bool{}}
	s.visit(Source{Value: v})
	if len(s.found) == 0 { // such as a list that is filled elsewhere
		v.Lost = true
		return []Value{v}
	}
	// The option Only selects one conversion to an interface. If that is among the origins, the others are dropped.
	for _, origin := range s.found {
		if origin.Is(lineage.Box) && origin.Type.SameNode(w.Only) {
			return []Value{origin}
		}
	}
	return s.found
}

// An originSearch follows sources until each trace ends.
type originSearch struct {
	Walk
	seen  map[Key]bool
	found []Value
}

func (s *originSearch) visit(from Source) {
	key := from.Key()
	if s.seen[key] {
		return
	}
	s.seen[key] = true
	s.spendStep()
	from.Lost = s.exhausted()
	if from.Lost {
		s.found = append(s.found, from.Value)
		return
	}
	origin, ends := s.Sources(from.Value, s.visit)
	if !ends {
		return
	}
	if origin.Is(lineage.Box) && !s.Unbox {
		s.addTypes(origin.Ref)
	} else {
		s.found = append(s.found, origin)
	}
}

// addTypes adds a Box, which is the conversion of a value to an interface, once for each dynamic type.
// There may be several if the converted value has the type of a type parameter.
func (s *originSearch) addTypes(box Ref) {
	with := box.Def().With
	if hasConcreteType := len(with) == 0; hasConcreteType {
		s.found = append(s.found, Value{Ref: box, Type: box})
		return
	}
	typeParam, converted := box.To(with[0]), box.In(0)
	for _, typeArgument := range s.Origins(Value{Ref: typeParam}) {
		switch {
		case typeArgument.Is(lineage.Box): // the graph records a concrete type argument as a Box
			s.found = append(s.found, Value{Ref: box, Type: typeArgument.Type})
		case typeArgument.Open:
			s.found = append(s.found, typeArgument)
		default: // the type argument is an interface, or is not known
			s.visit(Source{Value: Value{Ref: converted}})
		}
	}
}
