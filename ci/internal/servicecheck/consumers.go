package servicecheck

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/rfc/consumed"
)

// CheckConsumers warns of declarations that do not fit their producer: those about the subjects
// in scope, and those of the repository's changed contracts.
func CheckConsumers(ctx context.Context, in *check.Input, out *check.Result) ([]evctl.Finding, error) {
	if !in.Scope.Has(check.Schemas) || !in.Scope.Rules.Rule(contract.ConsumerMismatch.ID) {
		return nil, nil
	}
	if !in.Scope.All && len(in.Subjects()) == 0 && !in.Policy.IsEditedBy(in.Change) {
		return nil, nil
	}
	declared, err := out.Consumers(ctx)
	if err != nil && !needsOtherRepositories(ctx, in) {
		return nil, out.AssumeConsumers(ctx, err)
	}
	if err != nil || len(declared.Consumers) == 0 {
		return nil, err
	}
	m := matcher{Input: in, local: services.NewProducer(ctx, in.Policy.Config, declared, in.Registries.CheckedOut())}
	catalog, _ := in.Catalog(ctx, in.Policy.Config, in.Registries.CheckedOut()) // Check reports the error, and what is wrong about upstream subjects
	types := catalog.Types()
	var found []evctl.Finding
	for _, c := range declared.Consumers {
		if catalog.Upstream[types.Subject(c.Subject)] != "" {
			continue
		}
		faults, at, err := m.faults(ctx, c)
		if err != nil {
			return nil, err
		}
		for _, fault := range faults {
			found = append(found, mismatch(c, fault, at))
		}
	}
	return found, nil
}

// needsOtherRepositories reports whether the check covers a subject that a mismatch would fail,
// an edited place under consumers, or a changed contract that consumes events.
func needsOtherRepositories(ctx context.Context, in *check.Input) bool {
	graded := in.Policy.ApplySeverities([]evctl.Finding{mismatch(consumers.Consumer{}, consumed.Fault{}, evctl.Position{})})
	mismatchFails := len(graded) > 0 && in.Policy.Config.FailOn.Fails(graded[0].Severity)
	if in.Scope.All || mismatchFails && len(in.Subjects()) > 0 || !slices.Equal(in.Policy.Approval.Consumers, in.Policy.Config.Consumers) {
		return true
	}
	places := in.Policy.Consumers(in.Change)
	places.Offline, places.Tolerant = true, true
	local, err := decide.ReadConsumers(ctx, places)
	return err != nil || slices.ContainsFunc(local.Consumers, func(c consumers.Consumer) bool { return in.Change.Paths[c.Position.File] })
}

func mismatch(c consumers.Consumer, fault consumed.Fault, at evctl.Position) evctl.Finding {
	who := c.Service
	if c.Owner != "" {
		who += " (" + c.Owner + ")"
	}
	f := contract.ConsumerMismatch.At(at, "%s consumes %s, but %s", who, cmp.Or(c.Topic, c.Subject), fault.Message)
	f.Subject, f.Key = c.Service, fault.Key
	f.Remedy = "correct the entry under consumes in the contract of " + c.Service
	return f
}

// A matcher compares declarations with their producers.
type matcher struct {
	*check.Input
	local services.Producer
}

// faults returns what is wrong with a declaration in scope, and the place in this repository to report it at.
func (m matcher) faults(ctx context.Context, c consumers.Consumer) ([]consumed.Fault, evctl.Position, error) {
	subject := m.subjectInScope(c)
	contractInScope := c.Own && (m.Scope.All || m.Change.Paths[c.Position.File])
	if subject == "" && !contractInScope {
		return nil, c.Position, nil
	}
	match, err := m.local.Match(ctx, c)
	if err != nil || c.Own && match.Found { // Check reports errors within one repository
		return nil, c.Position, err
	}
	if !match.Found {
		if match, err = m.matchElsewhere(ctx, c, match); err != nil {
			return nil, c.Position, err
		}
	}
	if c.Own {
		return match.Faults, c.Position, nil
	}
	at := m.Policy.Config.Position("consumers")
	if newest, err := m.Registries.CheckedOut().Get(ctx, evctl.SchemaRef{Subject: subject}); err == nil {
		at = evctl.Position{File: newest.File}
	}
	return match.Faults, at, nil
}

// subjectInScope returns a checked subject that the declaration may mean, or "".
func (m matcher) subjectInScope(c consumers.Consumer) string {
	meant := m.local.Topics[c.Topic]
	if slices.Contains(m.Registries.Head.Subjects(), c.Subject) {
		meant = []string{c.Subject}
	}
	for _, subject := range m.Subjects() {
		if slices.Contains(meant, subject) {
			return subject
		}
	}
	return ""
}

// matchElsewhere looks for the producer in the remote registry, the listed checkouts and the
// fleet's report. If none knows better, it returns best.
func (m matcher) matchElsewhere(ctx context.Context, c consumers.Consumer, best services.Match) (services.Match, error) {
	if m.Registries.Remote != nil && c.Subject != "" {
		remote := m.local
		remote.Source = m.Registries.Remote
		match, err := remote.Match(ctx, c)
		if sources.IsUnreadable(err) {
			return best, nil
		}
		if err != nil || match.Found {
			return match, err
		}
		best.Faults = []consumed.Fault{{Key: c.Subject, Message: "the registry has no subject " + m.RemoteNames().Theirs(c.Subject)}}
	}
	for _, place := range m.Policy.Config.Consumers {
		match, err := m.matchCheckout(ctx, place, c)
		if err != nil || match.Found {
			return match, err
		}
		if len(match.Faults) > 0 {
			best = match
		}
	}
	if c.Mismatches != nil { // the fleet knows all producers of the topic
		best.Faults = nil
	}
	for i, message := range c.Mismatches {
		best.Faults = append(best.Faults, consumed.Fault{Key: fmt.Sprintf("%s %s %d", c.Topic, c.Subject, i), Message: message})
	}
	return best, nil
}

// matchCheckout matches nothing unless the place is another repository with readable schemas.
func (m matcher) matchCheckout(ctx context.Context, place string, c consumers.Consumer) (services.Match, error) {
	if consumers.IsAddress(place) || fs.ValidPath(place) || path.Ext(place) == ".json" {
		return services.Match{}, nil
	}
	cfg, err := config.Load(m.Policy.Config.Path(place), "")
	if err != nil {
		return services.Match{}, nil
	}
	producer, close, err := services.OpenProducer(ctx, cfg)
	if err != nil {
		return services.Match{}, nil
	}
	defer close()
	return producer.Match(ctx, c)
}
