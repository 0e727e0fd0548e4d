package ci

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// original opens what is published under the base branch's layout, if the change adds
// places. These can hide a file that a published version refers to.
func (r *run) original(ctx context.Context, current *dir.Registry) *dir.Registry {
	if r.base == nil {
		return nil
	}
	layout := layoutOf(r.base)
	if layout.Tags = r.config.Published.Tags; reflect.DeepEqual(layout, r.publishedLayout()) {
		return nil
	}
	original, err := dir.Published(ctx, r.scope.repo, r.scope.tip, layout)
	if err != nil {
		return nil
	}
	original.Follow(current, r.scope.moves())
	return original
}

// publishers returns the registries that tell what the base branch publishes of a subject.
func (s *sides) publishers(subject string) []*dir.Registry {
	if s.original != nil && hasSubject(s.original(), subject) {
		return []*dir.Registry{s.git, s.original()}
	}
	return []*dir.Registry{s.git}
}

// askLoaded asks a question. A version that does not load may have loaded at an earlier
// commit, or under the base branch's layout: such states are added to the question.
func (r *run) askLoaded(ctx context.Context, s *sides, q *decide.Question) (decide.Answer, error) {
	answer, err := r.ask(ctx, *q)
	if err != nil {
		return answer, err
	}
	known := len(q.Old)
	for _, version := range answer.Skipped {
		at := slices.IndexFunc(q.Old, func(old *evctl.Schema) bool { return old.Version == version && !old.Retired })
		if at < 0 {
			continue // a version of the remote registry
		}
		for _, published := range s.publishers(q.New.Subject) {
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
	return r.ask(ctx, *q)
}

// askRepaired finds what a change inherits that repairs the base branch's state: the breaks of
// that state, if it is compared in spite of its faults, or else those of the last one that is.
func (r *run) askRepaired(ctx context.Context, q *decide.Question, answer decide.Answer, j *judged) (_ decide.Answer, err error) {
	for err == nil && !answer.Loads() && len(q.Old) > 0 {
		j.findings = append(j.findings, answer.Findings...)
		tolerant := *q
		tolerant.Semantics.Tolerant = true
		if answer, err = r.ask(ctx, tolerant); err == nil && !answer.Loads() {
			q.Old, q.New = q.Old[:len(q.Old)-1], q.Old[len(q.Old)-1]
			answer, err = r.ask(ctx, *q)
		}
	}
	return answer, err
}

// count adds the versions that were compared, and warns of a change that has none because
// all were skipped.
func (j *judged) count(q decide.Question, answer decide.Answer, fresh bool) {
	compared := -len(answer.Skipped)
	for _, old := range slices.Concat(q.Old, q.Remote) {
		if !old.Retired {
			compared++
		}
	}
	if j.versions += compared; fresh && compared == 0 && len(answer.Skipped) > 0 {
		j.gaps = append(j.gaps, gap{file: q.New.File, family: "compat", subject: j.subject, unavoidable: true,
			cause:  "no published version of " + j.subject + " is a valid schema, so the change was compared with nothing",
			remedy: "check manually that the change fits the events in use; later changes are compared with this version"})
	}
}

// withoutRepairs drops the finding that a published version was edited, if that version
// does not load, or has a fault that the edit removes without a break. The edit is
// compared with the states that loaded, like a new version.
func (r *run) withoutRepairs(ctx context.Context, s *sides, found []evctl.Finding) ([]evctl.Finding, error) {
	var failure error
	found = slices.DeleteFunc(found, func(f evctl.Finding) bool {
		if f.Rule != rules.VersionImmutable.ID {
			return false
		}
		repairs, err := r.repairs(ctx, s, evctl.SchemaRef{Subject: f.Subject, Version: f.Old.Version})
		failure = errors.Join(failure, err)
		return repairs
	})
	return found, failure
}

func (r *run) repairs(ctx context.Context, s *sides, ref evctl.SchemaRef) (repairs bool, err error) {
	q := decide.NewQuestion(r.config, ref.Subject, dir.Settings{})
	if q.New, err = s.current.Get(ctx, ref); err != nil {
		return false, err
	}
	for _, published := range s.publishers(ref.Subject) {
		if old, err := published.Get(ctx, ref); err == nil {
			q.Old = append(q.Old, old)
		}
	}
	if len(q.Old) == 0 { // the version is restored
		return false, nil
	}
	q.Old, q.Mode, q.History = retire(q.Old, func(int) bool { return false }), evctl.FullAll, true
	answer, err := q.Ask(ctx, r.decider)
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
			if answer, err = alone.Ask(ctx, r.decider); err != nil || answer.Verdict != evctl.Invalid {
				return false, err
			}
		}
		return true, nil
	}
	_, err = s.git.Revisions(ctx, ref.Subject, ref.Version) // without history, the states that loaded are not known
	return err == nil, err
}
