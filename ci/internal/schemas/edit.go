package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/protomoves"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

// needsOnlyEdit reports whether the base branch has a Protobuf subject with a history, and nothing
// in the check reads the subject's old findings.
func (c *comparer) needsOnlyEdit(q decide.Question, subject string) bool {
	hasHistory := q.New.Format == evctl.Protobuf && q.Mode.All && len(q.Old) > 1 && !q.Old[len(q.Old)-1].Retired && !q.New.Retired
	_, hasDryRun := c.Registries.Remote.(sources.DryRunner) // see warnOfStrict
	if !hasHistory || !c.Registries.Head.InPlace(subject) || c.Registries.Remote != nil && !hasDryRun {
		return false
	}
	owner, _ := c.Registries.Published.SubjectOf(q.New.File)
	isOnBase := owner == subject && change.Exists(c.Change.Base.Files, q.New.File) // a restored file inherits nothing
	gainedMessage := slices.ContainsFunc(c.past, func(m protomoves.Move) bool { return m.Subject == subject && m.Gained }) ||
		c.moved != nil && len(c.moved.into[subject]) > 0
	return isOnBase && !gainedMessage && !c.checksUnchanged(subject) && !c.Policy.IsEditedBy(c.Change)
}

// statesToBase returns the published states, and then the base branch's draft if no release has that
// draft. It returns nil if the old findings matter.
func (c *comparer) statesToBase(ctx context.Context, q decide.Question) []*evctl.Schema {
	states := slices.DeleteFunc(slices.Clone(q.Old), func(s *evctl.Schema) bool { return s.Retired })
	if !c.Policy.ByTag() {
		return states
	}
	draft := c.Registries.Draft(ctx, q.New)
	isReleased := draft != nil && dir.State{Schema: draft}.Same(states[len(states)-1])
	mayLapse := func(r accepted.Record) bool { return r.Subject == q.New.Subject && (!isReleased || r.Identity == "") }
	switch {
	case slices.ContainsFunc(c.Policy.Accepted.Entries, func(e *accepted.Entry) bool { return slices.ContainsFunc(e.Records, mayLapse) }):
		return nil // a change answers for an accepted break whose recorded form it alters
	case isReleased:
		return states
	case draft == nil || c.edits.Read(states, q.New) == nil:
		return nil
	}
	draft = new(*draft)
	draft.Version = 0 // so that the draft stands for no published state
	return append(states, draft)
}

// compareEdit leaves out the old findings that the edit does not touch. In any doubt it records nothing, and returns false.
func (c *comparer) compareEdit(ctx context.Context, q decide.Question, j *subjectResult) (done bool, _ error) {
	answer, introduced, err := c.askAboutEdit(ctx, &q)
	if answer == nil || !answer.AddConsumers(ctx, q) {
		return false, err
	}
	complete(ctx, c.Tools, q, answer.Findings)
	j.add(q, *answer, true)
	if !decide.HasError(answer.Findings) {
		j.passed[len(j.passed)-1].compareFully = func(ctx context.Context) (decide.Answer, error) { return c.compareWithLoaded(ctx, &q) }
	}
	isRevert := slices.ContainsFunc(q.Old, func(s *evctl.Schema) bool { return !s.Retired && s.Version > q.Old[len(q.Old)-1].Version })
	if isRevert { // the baseline may know a break of this version
		return true, c.markIntroduced(ctx, q, q.Old, j)
	}
	j.introduced = append(j.introduced, introduced...)
	return true, nil
}

// askAboutEdit compares with the base branch, and then only with the states that the difference
// concerns. The answer has no consumers, and is nil in any doubt.
func (c *comparer) askAboutEdit(ctx context.Context, q *decide.Question) (_ *decide.Answer, introduced []string, _ error) {
	states := c.statesToBase(ctx, *q)
	if states == nil {
		return nil, nil, nil
	}
	base, latest := states[len(states)-1], q.Old[len(q.Old)-1]
	narrow := *q
	narrow.Old, narrow.Consumers = []*evctl.Schema{base}, nil
	answer, err := narrow.Ask(ctx, c.Decider)
	mayBeRemote := len(q.Remote) > 0 && len(answer.Findings) > 0 // the edit knows only git's states
	if err != nil || !answer.Loads() || len(answer.Skipped) > 0 || mayBeRemote {
		return nil, nil, err
	}
	edit := c.edits.Read(states, q.New)
	if edit == nil {
		return nil, nil, nil
	}
	own := map[string]bool{}
	for _, f := range answer.Findings {
		if f.Direction != "" && !edit.Touches(f) {
			return nil, nil, nil
		}
		own[f.ID()] = true
		if f.Old != nil || len(f.Breaks) > 0 {
			introduced = append(introduced, f.ID())
		}
	}
	narrow.Old = append(slices.DeleteFunc(edit.States(), func(s *evctl.Schema) bool { return s == base || s == latest }), latest)
	if len(narrow.Old) > 1 || base != latest {
		answer, err = narrow.Ask(ctx, c.Decider)
		if err == nil && len(answer.Skipped) > 0 { // a state that never loaded stands for no other
			narrow.Old = q.Old
			answer, err = c.compareWithLoaded(ctx, &narrow)
			q.Old = narrow.Old
		}
		if err != nil || base != latest && len(answer.Skipped) > 0 {
			return nil, nil, err
		}
	}
	answer.Drop(func(f evctl.Finding) bool { return !own[f.ID()] && !edit.Touches(f) })
	// Inheritance tells a moved break from a new one by the old findings that stay, so it needs them all.
	if slices.ContainsFunc(answer.Findings, func(f evctl.Finding) bool { return !own[f.ID()] }) {
		return nil, nil, nil
	}
	return &answer, introduced, nil
}
