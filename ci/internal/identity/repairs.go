package identity

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/decide"
)

// UndoesRepair reports whether a new version breaks a state that its predecessor does not break in that
// way. An identity cannot tell: a repair such as an alias starts no turn, since the change does not break the repair.
// predecessors returns the states that lead to the new version, oldest first; the last valid one counts.
func (t *Tracer) UndoesRepair(ctx context.Context, f evctl.Finding, predecessors func(decide.Question) []*evctl.Schema) bool {
	form, found := t.locate(ctx, f)
	if !found || form.in == nil || form.in.question.Merged {
		return false
	}
	q := form.in.question
	for _, before := range slices.Backward(predecessors(*q)) {
		if before.Retired || t.compare(ctx, q, form.in.old, before).verdict == evctl.Invalid {
			continue
		}
		return slices.ContainsFunc(slices.Concat(q.Remote, q.Old), func(old *evctl.Schema) bool {
			if old.Retired || old == before || !mayBreak(f, old.Version) {
				return false
			}
			return t.compare(ctx, q, old, q.New).adds(f, t.compare(ctx, q, old, before))
		})
	}
	return false
}

// adds reports whether a comparison has a break that an earlier comparison with the same old state rules out.
func (c *comparison) adds(f evctl.Finding, earlier *comparison) bool {
	for element, found := range earlier.byElement {
		mayHide := found[0].Rule == rules.MoreReasons.ID || IsAboutWholeSchema(found[0]) && c.byElement[element] == nil
		if mayHide {
			return false
		}
	}
	return slices.ContainsFunc(c.byFingerprint[f.ID()], func(own evctl.Finding) bool { return len(earlier.formsOf(own)) == 0 })
}
