package decide

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/impact"
)

// addFull asks again under FULL_ALL, because a break may hit a consumer through a version
// or a direction that the subject's mode does not compare.
func (a *Answer) addFull(ctx context.Context, decider evctl.Decider, q Question) error {
	if !q.mayMissConsumers(a.Findings) {
		return nil
	}
	q.Mode, q.ListStrict = evctl.FullAll, false
	full, err := q.Ask(ctx, decider)
	a.full = &full
	addHits(a.Findings, full.Findings)
	return err
}

func (q Question) mayMissConsumers(found []evctl.Finding) bool {
	return q.History && len(q.Consumers) > 0 && q.Mode != evctl.FullAll && slices.ContainsFunc(found, isBreak)
}

func isBreak(f evctl.Finding) bool {
	return evctl.Rule{ID: f.Rule}.Family() == "compat" && f.Severity > evctl.Info
}

// addHits adds to each finding the consumers of the same finding among others.
func addHits(findings, others []evctl.Finding) {
	hits := map[string][]string{}
	for _, f := range others {
		hits[f.ID()] = append(hits[f.ID()], f.Consumers...)
	}
	for i, f := range findings {
		if more := hits[f.ID()]; len(more) > 0 {
			findings[i].Consumers = union(f.Consumers, more)
		}
	}
}

// readers applies q.Merged to the consumers.
func (q Question) readers(consumers []impact.Consumer) []impact.Consumer {
	consumers = slices.Clone(consumers)
	for i := range consumers {
		consumers[i].ToleratesRemovals = q.Merged
	}
	return consumers
}
