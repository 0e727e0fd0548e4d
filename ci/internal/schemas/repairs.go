package schemas

import (
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// compareWithLoaded asks a question. A version that does not load may have loaded at an earlier
// commit, or under the base branch's layout: such states are added to the question.
func (c *comparer) compareWithLoaded(ctx context.Context, q *decide.Question) (decide.Answer, error) {
	answer, err := Compare(ctx, c.Tools, *q)
	if err != nil {
		return answer, err
	}
	known := len(q.Old)
	for _, version := range answer.Skipped {
		at := slices.IndexFunc(q.Old, func(old *evctl.Schema) bool { return old.Version == version && !old.Retired })
		if at < 0 {
			continue // a version of the remote registry
		}
		for _, published := range c.Registries.Publishers(q.New.Subject) {
			states, err := published.Revisions(ctx, q.New.Subject, version)
			if err != nil && !errors.As(err, new(*git.Error)) { // version files need no history
				return answer, err
			}
			states = slices.DeleteFunc(states, func(state dir.State) bool { return slices.ContainsFunc(q.Old, state.Same) })
			q.Old = slices.Insert(slices.Clone(q.Old), at, decide.Schemas(states)...)
		}
	}
	if len(q.Old) == known {
		return answer, nil
	}
	return Compare(ctx, c.Tools, *q)
}

// compareWithoutEmpty retires the published versions that allow no event, and asks again if there
// are any. Nobody writes or reads under such a version, so no change can break it.
func (c *comparer) compareWithoutEmpty(ctx context.Context, q *decide.Question, answer decide.Answer) (decide.Answer, error) {
	if q.New.Format != evctl.JSON || !answer.Loads() || answer.Verdict == evctl.Compatible {
		return answer, nil
	}
	published := slices.Clone(q.Old)
	for i, old := range answer.Compared() {
		if old.Retired {
			continue
		}
		empty, err := c.isEmpty(ctx, old, q.Semantics)
		if err != nil {
			return answer, err
		}
		if empty {
			published[i] = new(*published[i])
			published[i].Retired = true
		}
	}
	if slices.Equal(published, q.Old) {
		return answer, nil
	}
	q.Old = published
	return c.compareWithLoaded(ctx, q)
}

// compareLastUsable finds what a change inherits that repairs a schema which allows no event:
// also the breaks of the last state that allowed one.
func (c *comparer) compareLastUsable(ctx context.Context, q *decide.Question, answer decide.Answer, j *subjectResult) (decide.Answer, error) {
	states := append(slices.Clone(q.Old), q.New)
	for i, state := range slices.Backward(states) {
		empty, err := c.isEmpty(ctx, state, q.Semantics)
		if err != nil {
			return answer, err
		}
		if empty {
			continue
		}
		if state == q.New {
			break
		}
		j.findings = append(j.findings, answer.Findings...)
		q.Old, q.New = states[:i], state
		return Compare(ctx, c.Tools, *q)
	}
	return answer, nil
}

// isEmpty reports whether a JSON Schema provably allows no event: a reader that rejects everything can read it.
func (c *comparer) isEmpty(ctx context.Context, s *evctl.Schema, semantics evctl.Semantics) (bool, error) {
	if s.Format != evctl.JSON {
		return false, nil
	}
	s = new(*s)
	s.Retired = false // a retired version is compatible with anything
	nothing := &evctl.Schema{Format: evctl.JSON, Text: []byte(`{"not": {}}`)}
	semantics.Policy = evctl.Strict
	change := evctl.Change{Old: []*evctl.Schema{s}, New: nothing, Mode: evctl.Mode{Backward: true}, Semantics: semantics}
	judgement, err := c.Decider.Decide(ctx, change)
	return judgement.Verdict == evctl.Compatible, err
}

// compareTolerantly finds what a change inherits that repairs the base branch's state: the breaks of
// that state, if it is compared in spite of its faults, or else those of the last one that is.
func (c *comparer) compareTolerantly(ctx context.Context, q *decide.Question, answer decide.Answer, j *subjectResult) (_ decide.Answer, err error) {
	for err == nil && !answer.Loads() && len(q.Old) > 0 {
		j.findings = append(j.findings, answer.Findings...)
		tolerant := *q
		tolerant.Semantics.Tolerant = true
		if answer, err = Compare(ctx, c.Tools, tolerant); err == nil && !answer.Loads() {
			q.Old, q.New = q.Old[:len(q.Old)-1], q.Old[len(q.Old)-1]
			answer, err = Compare(ctx, c.Tools, *q)
		}
	}
	return answer, err
}

// withoutRepairs drops the finding that a published version was edited, if that version
// does not load, or has a fault that the edit removes without a break. The edit is
// compared with the states that loaded, like a new version.
func (r ruleChecker) withoutRepairs(ctx context.Context, found []evctl.Finding) ([]evctl.Finding, error) {
	var failure error
	found = slices.DeleteFunc(found, func(f evctl.Finding) bool {
		if f.Rule != registryrules.VersionImmutable.ID {
			return false
		}
		repairs, err := r.isRepair(ctx, evctl.SchemaRef{Subject: f.Subject, Version: f.Old.Version})
		failure = errors.Join(failure, err)
		return repairs
	})
	return found, failure
}

func (r ruleChecker) isRepair(ctx context.Context, ref evctl.SchemaRef) (repairs bool, err error) {
	q := decide.NewQuestion(r.Policy.Config, ref.Subject, dir.Settings{})
	if q.New, err = r.Registries.Head.Get(ctx, ref); err != nil {
		return false, err
	}
	for _, published := range r.Registries.Publishers(ref.Subject) {
		if old, err := published.Get(ctx, ref); err == nil {
			q.Old = append(q.Old, old)
		}
	}
	if len(q.Old) == 0 { // the version is restored
		return false, nil
	}
	q.Old = Retire(q.Old, func(int) bool { return false })
	q.Mode = evctl.FullAll
	q.History = true
	answer, err := q.Ask(ctx, r.Decider)
	if err != nil {
		return false, err
	}
	if len(answer.Skipped) < len(q.Old) {
		if answer.Verdict != evctl.Compatible || decide.HasError(answer.Findings) {
			return false, nil
		}
		for _, old := range q.Old {
			alone := q
			alone.Old, alone.New = nil, old
			if answer, err = alone.Ask(ctx, r.Decider); err != nil || answer.Verdict != evctl.Invalid {
				return false, err
			}
		}
		return true, nil
	}
	_, err = r.Registries.Published.Revisions(ctx, ref.Subject, ref.Version) // without history, the states that loaded are not known
	return err == nil, err
}
