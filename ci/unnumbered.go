package ci

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/registry/dir"
)

// judgeUnnumbered compares a latest or current file that equals no version with the versions.
// Events may have been written with such a file, so its published contents also bind its
// next content, and the change's new versions.
func (r *run) judgeUnnumbered(ctx context.Context, s *sides, q decide.Question, versions, added []*evctl.Schema, j *judged) error {
	q.Old, q.Remote, q.ListStrict = versions, nil, false
	for _, q.New = range s.current.Unnumbered(ctx, j.subject) {
		fresh := !slices.ContainsFunc(s.base.Unnumbered(ctx, j.subject), dir.State{Schema: q.New}.Same)
		if !fresh && !s.all && !slices.Contains(r.accepted.subjects, j.subject) {
			continue
		}
		answer, err := r.ask(ctx, q)
		if err != nil {
			return err
		}
		j.addUnnumbered(q, answer, fresh)
		if fresh && answer.Loads() {
			added = append(slices.Clip(added), q.New)
		}
	}
	if len(added) == 0 {
		return nil
	}
	states, err := r.bindingStates(ctx, s, q, j.subject)
	if err != nil {
		return err
	}
	for _, q.New = range added {
		for _, state := range slices.Backward(states) {
			q.Old = []*evctl.Schema{state.Schema}
			answer, err := r.ask(ctx, q)
			if err != nil {
				return err
			}
			if len(answer.Skipped) > 0 {
				continue
			}
			if j.addAgainst(state, answer); !q.Mode.All {
				break
			}
		}
	}
	return nil
}

// bindingStates returns the published contents of latest and current files, except those that
// break the published versions: no schema could agree with both.
func (r *run) bindingStates(ctx context.Context, s *sides, q decide.Question, subject string) (binding []dir.State, err error) {
	versions, err := s.git.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	q.Old = retire(versions, s.current.Settings(subject).IsRetired)
	for _, state := range s.git.UnnumberedStates(ctx, subject) {
		q.New = state.Schema
		answer, err := q.Ask(ctx, r.decider)
		if err != nil {
			return nil, err
		}
		if answer.Verdict != evctl.Incompatible {
			binding = append(binding, state)
		}
	}
	return binding, nil
}

// addAgainst records the breaks of a published content that has no number, and names that content.
func (j *judged) addAgainst(state dir.State, answer decide.Answer) {
	j.versions++
	for _, f := range answer.Findings {
		if f.Old == nil && len(f.Breaks) == 0 {
			continue
		}
		f = comparedWith(f, fmt.Sprintf("%s of commit %.7s", state.File, state.Commit))
		if j.introduced = append(j.introduced, f.ID()); !slices.ContainsFunc(j.findings, func(o evctl.Finding) bool { return o.ID() == f.ID() }) {
			j.findings = append(j.findings, f)
		}
	}
}

// comparedWith names the old side of a finding that is no version of its subject.
func comparedWith(f evctl.Finding, old string) evctl.Finding {
	name := " (compared with " + old + ")"
	f.Message, f.Sides = f.Message+name, slices.Clone(f.Sides)
	for i := range f.Sides {
		f.Sides[i].Message += name
	}
	return f
}

// addUnnumbered records an answer about a content that no registry is to get.
func (j *judged) addUnnumbered(q decide.Question, answer decide.Answer, fresh bool) {
	passed := j.passed
	j.add(q, answer, fresh)
	j.passed = passed
}
