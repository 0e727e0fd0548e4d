package decide

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
)

// Drop removes findings from an answer. The verdict stays.
func (a *Answer) Drop(unwanted func(evctl.Finding) bool) {
	a.reasons = slices.DeleteFunc(slices.Clone(a.reasons), unwanted)
	a.Findings = slices.DeleteFunc(a.Findings, unwanted)
	a.Strict = slices.DeleteFunc(a.Strict, unwanted)
}

// AddConsumers names the consumers of q in an answer that was asked without them, and about only some of q.Old.
// It reports false if the other findings of q could change the result: these may hit a consumer in a
// direction that the mode leaves out, or say already that a field is gone.
func (a *Answer) AddConsumers(ctx context.Context, q Question) (isExact bool) {
	found := a.Findings
	a.question.Old = q.Old
	a.Findings = a.For(ctx, q.Consumers)
	return len(a.Findings) == len(found) && !q.mayMissConsumers(found)
}
