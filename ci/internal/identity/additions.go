package identity

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/outline"
	"github.com/evctl/evctl/internal/app/decide"
)

// A Narrowing is an earlier break of a free-form object, which a further property only continues.
type Narrowing struct {
	Since  *evctl.Schema   // the first state in which the object is no longer free-form
	Before *evctl.Schema   // the last state without the further property
	Breaks []evctl.Finding // that Before has in the object
}

// Continues returns the narrowing that a break of a JSON Schema only continues. That takes three facts:
// no broken version declares the property, the last state without the property is not broken, and
// that state narrows the same object of each broken version.
func (t *Tracer) Continues(ctx context.Context, f evctl.Finding) (n Narrowing, ok bool) {
	hasJSONEvent := f.Witness != nil && f.Witness.Value != nil
	if f.Direction != evctl.Backward || !hasJSONEvent {
		return n, false
	}
	newest, found := t.locate(ctx, f)
	if !found || newest.in == nil {
		return n, false
	}
	q := newest.in.question
	later := q.Old[slices.Index(q.Old, newest.in.old)+1:]
	if n.Before = t.lastWithout(ctx, newest, later); n.Before == nil {
		return n, false
	}
	n.Since = later[0]
	unexplained := slices.Clone(f.Breaks)
	for _, old := range slices.Concat(q.Remote, q.Old) {
		if old.Retired || !mayBreak(f, old.Version) {
			continue
		}
		for _, own := range t.compare(ctx, q, old, q.New).byFingerprint[f.ID()] {
			earlier := t.narrowings(ctx, q, old, n.Before, own)
			if len(earlier) == 0 {
				return n, false
			}
			n.Breaks = append(n.Breaks, earlier...)
			unexplained = slices.DeleteFunc(unexplained, func(version int) bool { return version == old.Version })
		}
	}
	return n, len(unexplained) == 0
}

// lastWithout returns the last of the compared states that lacks the property of a break, or nil.
func (t *Tracer) lastWithout(ctx context.Context, f Form, states []*evctl.Schema) *evctl.Schema {
	property := t.declaredPart(ctx, f.in.new, f.Finding)
	for _, state := range slices.Backward(states) {
		lacks := !state.Retired && len(t.declaredPart(ctx, state, f.Finding)) < len(property)
		if lacks && t.compare(ctx, f.in.question, f.in.old, state).verdict != evctl.Invalid {
			return state
		}
	}
	return nil
}

// narrowings returns what a state breaks of the free-form object that an old version has at the place of f.
func (t *Tracer) narrowings(ctx context.Context, q *decide.Question, old, state *evctl.Schema, f evctl.Finding) (found []evctl.Finding) {
	object, property := t.declaredPart(ctx, old, f), t.declaredPart(ctx, q.New, f)
	g := t.graph(ctx, old)
	if g == nil || len(object) >= len(property) {
		return nil
	}
	if f.Repeated && g.HasMember(property[len(property)-1]) { // at another of its paths, the name may be reused
		return nil
	}
	for _, breaks := range t.compare(ctx, q, old, state).byFingerprint {
		for _, was := range breaks {
			narrows := was.Witness != nil && (was.Direction == evctl.Backward || was.Direction == evctl.Both)
			if narrows && slices.Equal(t.declaredPart(ctx, old, was), object) {
				found = append(found, was)
			}
		}
	}
	return found
}

// declaredPart returns the path to the value that a break refuses, up to the last name that a schema declares.
func (t *Tracer) declaredPart(ctx context.Context, s *evctl.Schema, f evctl.Finding) []string {
	g := t.graph(ctx, s)
	if g == nil || f.Witness == nil {
		return nil
	}
	path, end := outline.Tokens(f.Witness.At), 0
	for i, isDeclared := range g.Declared(path) {
		if isDeclared {
			end = i + 1
		} else {
			path[i] = outline.Any
		}
	}
	return path[:end]
}
