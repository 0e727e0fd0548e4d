package identity

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/delta"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// value returns the digest of what a break changes.
func (t *Tracer) value(ctx context.Context, f Form, counts func(member string) bool) string {
	switch {
	case f.Rule == registryrules.TopicChanged.ID, f.Rule == registryrules.ContentTypeChanged.ID:
		return contentdigest.Sum(f.Values...)
	case f.in == nil:
		return f.Digest // of the content before and after
	}
	if element, ok := t.element(ctx, f); ok {
		return contentdigest.Sum(slices.Concat(f.Values, element.Describe(counts))...)
	}
	whole := func(s *evctl.Schema) string { return contentdigest.Of(ctx, t.Compiler, s).At(contentdigest.Place{}) }
	return contentdigest.Sum(whole(f.in.old), whole(f.in.new))
}

// turn counts how often a break's element has taken its new value, this time included.
func (t *Tracer) turn(ctx context.Context, f Form) int {
	element, ok := t.element(ctx, f)
	if !ok {
		return 1
	}
	states := f.in.question.Old
	turn, hadValue := 1, false
	for _, state := range states[:max(slices.Index(states, f.in.old), 0)] {
		g := t.graph(ctx, state)
		if g == nil {
			continue
		}
		hasValue := element.HasNewValueIn(g)
		if hasValue && !hadValue {
			turn++
		}
		hadValue = hasValue
	}
	return turn
}

// firstBreakingTurn returns 2 if version 1 already has a break's new value, since that turn broke nothing.
// A record of turn 1 then dates from a time when a move hid the first versions.
func (t *Tracer) firstBreakingTurn(ctx context.Context, f Form) int {
	element, ok := t.element(ctx, f)
	if !ok || len(f.in.question.Old) == 0 || f.in.question.Old[0].Version != 1 {
		return 1
	}
	if g := t.graph(ctx, f.in.question.Old[0]); g != nil && element.HasNewValueIn(g) {
		return 2
	}
	return 1
}

// element returns the part of both schemas that a break is about, unless its cause may be anywhere.
func (t *Tracer) element(ctx context.Context, f Form) (delta.Element, bool) {
	if f.in == nil || IsAboutWholeSchema(f.Finding) {
		return delta.Element{}, false
	}
	if f.in.pair == nil {
		old, new := t.graph(ctx, f.in.old), t.graph(ctx, f.in.new)
		if old == nil || new == nil {
			return delta.Element{}, false
		}
		f.in.pair = delta.Compare(old, new)
	}
	return f.in.pair.Element(placesOf(f.Finding)), true
}

// graph returns nil for a schema that cannot be read.
func (t *Tracer) graph(ctx context.Context, s *evctl.Schema) *delta.Graph {
	if g, known := t.graphs[s]; known {
		return g
	}
	g, err := delta.Read(ctx, t.Compiler, s)
	if err != nil {
		g = nil
	}
	t.graphs[s] = g
	return g
}
