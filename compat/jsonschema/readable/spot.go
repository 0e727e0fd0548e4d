package readable

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A spot is a place in events, and what both texts say of it. The witnesses of one
// writer have most of theirs in common.
type spot struct {
	up             *spot // nil for the event itself
	token          string
	step           compile.Step // from there
	writer, reader level
	below          map[compile.Step]*spot
	values         []*value.Value // see offers; nil until they are asked for
}

// A level is what a text says of one value, with the examples and defaults that
// it declares for it: its own before those of what it stands in.
type level struct {
	reasons.Location
	declared []*jsondoc.Node
}

func levelAt(at reasons.Location) level { return level{at, declared(at)} }

// down leads to a member or an item.
func (s *spot) down(token string, step compile.Step) *spot {
	if s.below == nil {
		s.below = map[compile.Step]*spot{}
	}
	next := s.below[step]
	if next == nil {
		next = &spot{up: s, token: token, step: step, writer: s.writer.down(token, step), reader: s.reader.down(token, step)}
		s.below[step] = next
	}
	return next
}

func (l level) down(token string, step compile.Step) level {
	next := levelAt(l.Below(step))
	for _, n := range l.declared {
		if n = n.Child(jsondoc.EscapePointer(token)); n != nil {
			next.declared = append(next.declared, n)
		}
	}
	return next
}

// trace lists the spots that lead here, without the event itself.
func (s *spot) trace() (list []*spot) {
	for ; s.up != nil; s = s.up {
		list = append(list, s)
	}
	slices.Reverse(list)
	return list
}

// offers lists the short scalars that are declared, the writer's before the reader's.
func (s *spot) offers() []*value.Value {
	if s.values != nil {
		return s.values
	}
	s.values = []*value.Value{}
	for _, n := range slices.Concat(s.writer.declared, s.reader.declared) {
		if n.Kind >= jsondoc.Array || n.End-n.Start > maxSize {
			continue
		}
		if v, err := value.Of(n); err == nil {
			s.values = append(s.values, v)
		}
	}
	return s.values
}

// declared lists the examples and defaults at a location.
func declared(at reasons.Location) []*jsondoc.Node {
	if !at.Whole {
		return nil
	}
	var list []*jsondoc.Node
	for _, keyword := range []string{"examples", "example", "default"} {
		for _, s := range at.Sites() {
			n := s.Node().Get(keyword)
			switch {
			case n == nil:
			case keyword == "examples" && n.Kind == jsondoc.Array:
				list = append(list, n.Items...)
			default:
				list = append(list, n)
			}
		}
	}
	return list
}
