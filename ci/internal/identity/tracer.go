package identity

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/delta"
	"github.com/evctl/evctl/internal/schema/protobuf"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// A Tracer finds the versions between which a break lies. A finding has only their numbers,
// which several states may share, so the tracer compares single states again.
type Tracer struct {
	Questions map[string][]decide.Question // by subject: those that gave the findings
	// History returns a question whose old versions are the published states of a subject.
	History  func(ctx context.Context, subject string) (decide.Question, error)
	Compare  func(context.Context, decide.Question) (decide.Answer, error)
	Compiler *protobuf.Compiler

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
	verdict       evctl.Verdict
	byFingerprint map[string][]evctl.Finding
	byElement     map[string][]evctl.Finding
	pair          *delta.Pair // nil until a value is needed
}

// formsOf returns the findings that have the element and the direction of a break.
func (c *comparison) formsOf(f evctl.Finding) []evctl.Finding {
	found := slices.Clone(c.byElement[KeyOf(f).Element])
	return slices.DeleteFunc(found, func(was evctl.Finding) bool { return was.Direction != f.Direction && was.Direction != evctl.Both })
}

// A Form is a break as one version has it.
type Form struct {
	evctl.Finding
	in *comparison // nil for a removal or an edit
}

// Err returns the first error of a comparison.
func (t *Tracer) Err() error { return t.err }

// Forget frees the comparisons and graphs, which serve only the breaks of one subject.
func (t *Tracer) Forget() {
	clear(t.comparisons)
	clear(t.graphs)
}

// Identify returns the identity of a break, unless no single state has the break.
func (t *Tracer) Identify(ctx context.Context, f evctl.Finding) (Identity, bool) {
	form, found := t.locate(ctx, f)
	if !found {
		return Identity{}, false
	}
	members := map[string]bool{}
	value := t.value(ctx, form, func(member string) bool {
		members[memberDigest(member)] = true
		return true
	})
	return Identity{KeyOf(f), value, t.turn(ctx, form), slices.Sorted(maps.Keys(members))}, true
}

// Match reports whether a break with the key of a recorded identity has, or has had, its value.
// isRepeat means that the break was reverted and made again since.
func (t *Tracer) Match(ctx context.Context, f evctl.Finding, recorded Identity) (matches, isRepeat bool) {
	wasThere := func(member string) bool {
		_, found := slices.BinarySearch(recorded.Members, memberDigest(member))
		return found
	}
	for form := range t.Forms(ctx, f) {
		for _, was := range match.Forms(form.Finding)[1:] {
			if KeyOf(was).Element == recorded.Element {
				form.Finding = was
			}
		}
		if t.value(ctx, form, wasThere) == recorded.Value {
			return true, t.turn(ctx, form) > max(recorded.Turn, t.firstBreakingTurn(ctx, form)) // a squash may leave turns out
		}
	}
	return false, false
}

// Forms yields a break, and goes back through the published states for as long as they have it.
func (t *Tracer) Forms(ctx context.Context, f evctl.Finding) iter.Seq[Form] {
	return func(yield func(Form) bool) {
		form, found := t.locate(ctx, f)
		if !found || !yield(form) {
			return
		}
		if form.in == nil {
			t.earlierRemovals(ctx, f)(yield)
			return
		}
		q, broken := form.in.question, form.in.old
		later := q.Old[slices.Index(q.Old, broken)+1:]
		for _, state := range slices.Backward(later) {
			c := t.compare(ctx, q, broken, state)
			if c.verdict == evctl.Invalid {
				continue
			}
			earlier := c.formsOf(form.Finding)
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

// Origin returns the state that brought a break; nil for a removal or an edit.
func (t *Tracer) Origin(ctx context.Context, f evctl.Finding) (origin *evctl.Schema) {
	for form := range t.Forms(ctx, f) {
		if form.in == nil {
			return nil
		}
		origin = form.in.new
	}
	return origin
}

// earlierRemovals yields the removal of a subject as it was before each of the last compatible edits.
// The digest of a removal is that of the content which it removes.
func (t *Tracer) earlierRemovals(ctx context.Context, f evctl.Finding) iter.Seq[Form] {
	return func(yield func(Form) bool) {
		if f.Rule != registryrules.SubjectRemoved.ID {
			return
		}
		q, err := t.History(ctx, f.Subject)
		t.err = cmp.Or(t.err, err)
		for _, state := range slices.Backward(q.Old) {
			if q.New != nil && t.compare(ctx, &q, state, q.New).verdict != evctl.Compatible {
				return
			}
			q.New = state
			f.Digest = contentdigest.Sum(contentdigest.Of(ctx, t.Compiler, state).At(contentdigest.Place{}))
			if !yield(Form{Finding: f}) {
				return
			}
		}
	}
}

// locate returns a break as it is against the newest state that it breaks.
func (t *Tracer) locate(ctx context.Context, f evctl.Finding) (renamed Form, found bool) {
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
			if !found && old.Format == evctl.Protobuf && len(f.Breaks) > 0 && f.Old != nil && f.Old.File == old.File {
				renamed, found = Form{f, c}, true // only the states in between pair a renamed message
			}
		}
	}
	return renamed, found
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
	c := &comparison{key, answer.Verdict, map[string][]evctl.Finding{}, map[string][]evctl.Finding{}, nil}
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
