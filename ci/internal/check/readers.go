package check

import (
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/compat/impact"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/decide"
)

// anyConsumer stands for the consumers of a list that cannot be fetched. It reads and replays
// everything, so a change that spares it spares every real consumer.
const anyConsumer = "any consumer"

// AssumeConsumers lets a check go on after an error of [Result.Consumers], until [Result.SettleConsumers].
// It returns the error unless the cause is an address or the followed list.
func (r *Result) AssumeConsumers(ctx context.Context, cause error) error {
	if r.unfetched != nil {
		return nil
	}
	places := r.Input.Policy.Consumers(r.Input.Change)
	if missing, ok := errors.AsType[*consumers.PlaceError](cause); ok && missing.Place != places.Config.Org.Follow {
		return cause
	}
	places.Offline, places.Tolerant = true, true
	if _, err := decide.ReadConsumers(ctx, places); err != nil {
		return cause
	}
	r.unfetched = cause
	r.Notef("not all consumers are known: %v", cause)
	return nil
}

// Readers returns the consumers of a subject, after [Result.Consumers] or [Result.AssumeConsumers].
func (r *Result) Readers(subject string) []impact.Consumer {
	if r.unfetched != nil {
		return []impact.Consumer{{Name: anyConsumer, Replays: true}}
	}
	return r.consumers.Readers(subject)
}

// SettleConsumers returns the error of an unfetched list if a consumer could change the verdict on
// the findings, after their waivers. Otherwise it marks their consumers as unknown. r may be nil.
func (r *Result) SettleConsumers(findings []evctl.Finding) error {
	if r == nil || r.unfetched == nil {
		return nil
	}
	if r.Input.Scope.All {
		return r.unfetched
	}
	for _, asked := range r.Questions {
		// After the merge, a removal hits only a consumer that lists the field, which anyConsumer does not.
		if slices.ContainsFunc(asked, func(q decide.Question) bool { return q.Merged }) {
			return r.unfetched
		}
	}
	for i, f := range findings {
		if !slices.Contains(f.Consumers, anyConsumer) {
			continue
		}
		mayFail := f.Severity == evctl.Error || r.Input.Policy.Config.FailOn.Fails(f.Severity)
		if f.Baseline == nil && mayFail || f.Rule == compatrules.ReadFieldRemoved.ID {
			return r.unfetched
		}
		findings[i].Consumers = nil
	}
	return nil
}
