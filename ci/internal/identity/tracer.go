package identity

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/delta"
	"github.com/evctl/evctl/internal/schema/protobuf"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// A Tracer finds the versions between which a break lies. A finding has only their numbers,
// which several states may share, so the tracer compares single states again.
type Tracer struct {
	Questions map[string][]decide.Question // by subject: those that gave the findings
	Compare   func(context.Context, decide.Question) (decide.Answer, error)
	Compiler  *protobuf.Compiler

	comparisons map[comparisonKey]*comparison
	graphs      map[*evctl.Schema]*delta.Graph
	err         error
}

type comparisonKey struct {
	question *decide.Question
	old, new *evctl.Schema
}

// A comparison holds what one state breaks of another.
type comparison struct {
	comparisonKey
	invalid       bool
	byFingerprint map[string][]evctl.Finding
	byElement     map[string][]evctl.Finding
	pair          *delta.Pair // nil until a value is needed
}

// A Form is a break as one version has it.
type Form struct {
	evctl.Finding
	in *comparison // nil for a removal or an edit
}

// Err returns the first error of a comparison.
func (t *Tracer) Err() error { return t.err }

// Identify returns the identity of a break, unless no single state has the break.
func (t *Tracer) Identify(ctx context.Context, f evctl.Finding) (Identity, bool) {
	form, found := t.locate(ctx, f)
	if !found {
		return Identity{}, false
	}
	return Identity{KeyOf(f), t.Value(ctx, form), t.Turn(ctx, form)}, true
}

// Forms yields a break, and goes back through the published states for as long as they have it.
func (t *Tracer) Forms(ctx context.Context, f evctl.Finding) iter.Seq[Form] {
	return func(yield func(Form) bool) {
		form, found := t.locate(ctx, f)
		if !found || !yield(form) || form.in == nil {
			return
		}
		q, broken := form.in.question, form.in.old
		later := q.Old[slices.Index(q.Old, broken)+1:]
		for _, state := range slices.Backward(later) {
			c := t.compare(ctx, q, broken, state)
			if c.invalid {
				continue
			}
			earlier := slices.Clone(c.byElement[KeyOf(form.Finding).Element])
			earlier = slices.DeleteFunc(earlier, func(was evctl.Finding) bool { return was.Direction != form.Direction && was.Direction != evctl.Both })
			if len(earlier) == 0 {
				return
			}
			samePlace := slices.IndexFunc(earlier, func(was evctl.Finding) bool { return was.ID() == form.ID() })
			form = Form{earlier[max(samePlace, 0)], c}
			if !yield(form) {
				return
			}
		}
	}
}

// locate returns a break as it is against the newest state that it breaks.
func (t *Tracer) locate(ctx context.Context, f evctl.Finding) (Form, bool) {
	if !strings.HasPrefix(f.Rule, "compat/") {
		return Form{Finding: f}, true
	}
	isSame := func(other evctl.Finding) bool { return other.Position.File == f.Position.File }
	for i := range t.Questions[f.Subject] {
		q := &t.Questions[f.Subject][i]
		for _, old := range slices.Backward(slices.Concat(q.Remote, q.Old)) {
			if old.Retired || !mayBreak(f, old.Version) {
				continue
			}
			c := t.compare(ctx, q, old, q.New)
			if at := slices.IndexFunc(c.byFingerprint[f.ID()], isSame); at >= 0 {
				return Form{c.byFingerprint[f.ID()][at], c}, true
			}
		}
	}
	return Form{}, false
}

func mayBreak(f evctl.Finding, version int) bool {
	if len(f.Breaks) > 0 {
		return slices.Contains(f.Breaks, version)
	}
	return f.Old == nil || f.Old.Version == version
}

func (t *Tracer) compare(ctx context.Context, asked *decide.Question, old, new *evctl.Schema) *comparison {
	key := comparisonKey{asked, old, new}
	if known := t.comparisons[key]; known != nil {
		return known
	}
	q := *asked
	q.Old, q.New = []*evctl.Schema{old}, new
	q.Remote, q.ListStrict = nil, false
	answer, err := t.Compare(ctx, q)
	t.err = cmp.Or(t.err, err)
	c := &comparison{key, answer.Verdict == evctl.Invalid, map[string][]evctl.Finding{}, map[string][]evctl.Finding{}, nil}
	for _, f := range answer.Findings {
		element := KeyOf(f).Element
		c.byElement[element] = append(c.byElement[element], f)
		c.byFingerprint[f.ID()] = append(c.byFingerprint[f.ID()], f)
	}
	if t.comparisons == nil {
		t.comparisons = map[comparisonKey]*comparison{}
		t.graphs = map[*evctl.Schema]*delta.Graph{}
	}
	t.comparisons[key] = c
	return c
}

// Value returns the digest of what a break changes.
func (t *Tracer) Value(ctx context.Context, f Form) string {
	switch {
	case f.Rule == registryrules.TopicChanged.ID, f.Rule == registryrules.ContentTypeChanged.ID:
		return contentdigest.Sum(f.Values...)
	case f.in == nil:
		return f.Digest // of the content before and after
	}
	if element, ok := t.element(ctx, f); ok {
		return contentdigest.Sum(slices.Concat(f.Values, element.Describe())...)
	}
	whole := func(s *evctl.Schema) string { return contentdigest.Of(ctx, t.Compiler, s).At(contentdigest.Place{}) }
	return contentdigest.Sum(whole(f.in.old), whole(f.in.new))
}

// Turn counts how often a break's element has taken its new value, this time included.
func (t *Tracer) Turn(ctx context.Context, f Form) int {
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
