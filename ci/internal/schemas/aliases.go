package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/registry/dir"
)

// checkAliases compares a latest or current file that equals no version with the versions.
// Events may have been written with such a file, so its published contents also bind its
// next content, and the change's new versions.
func (c *comparer) checkAliases(ctx context.Context, q decide.Question, versions, added []*evctl.Schema, j *subjectResult) error {
	q.Old = versions
	q.Remote = nil
	q.ListStrict = false
	for _, q.New = range c.Registries.Head.Unnumbered(ctx, j.subject) {
		fresh := !slices.ContainsFunc(c.Registries.Ancestor.Unnumbered(ctx, j.subject), dir.State{Schema: q.New}.Same)
		if !fresh && !c.Scope.All && !slices.Contains(c.Policy.Accepted.Subjects, j.subject) {
			continue
		}
		answer, err := Compare(ctx, c.Tools, q)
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
	states, err := c.bindingStates(ctx, q, j.subject)
	if err != nil {
		return err
	}
	for _, q.New = range added {
		for _, state := range slices.Backward(states) {
			q.Old = []*evctl.Schema{state.Schema}
			answer, err := Compare(ctx, c.Tools, q)
			if err != nil {
				return err
			}
			if len(answer.Skipped) > 0 {
				continue
			}
			j.addAgainst(state, answer)
			if !q.Mode.All {
				break
			}
		}
	}
	return nil
}

// bindingStates returns the published contents of latest and current files, except those that
// break the published versions: no schema could agree with both.
func (c *comparer) bindingStates(ctx context.Context, q decide.Question, subject string) (binding []dir.State, err error) {
	versions, err := c.Registries.Published.Versions(ctx, subject)
	if err != nil {
		return nil, err
	}
	q.Old = Retire(versions, c.Registries.Head.Settings(subject).IsRetired)
	for _, state := range c.Registries.Published.UnnumberedStates(ctx, subject) {
		q.New = state.Schema
		answer, err := q.Ask(ctx, c.Decider)
		if err != nil {
			return nil, err
		}
		if answer.Verdict != evctl.Incompatible {
			binding = append(binding, state)
		}
	}
	return binding, nil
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
