package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/protomoves"
	"github.com/evctl/evctl/internal/app/decide"
)

// needsOnlyEdit reports whether the last published state of a Protobuf subject is the base branch's,
// and nothing in the check reads the subject's old findings.
func (c *comparer) needsOnlyEdit(q decide.Question, subject string) bool {
	hasHistory := q.New.Format == evctl.Protobuf && q.Mode.All && len(q.Old) > 1 && !q.Old[len(q.Old)-1].Retired && !q.New.Retired
	if !hasHistory || !c.Registries.Head.InPlace(subject) || c.Policy.ByTag() || c.Registries.Remote != nil {
		return false
	}
	owner, _ := c.Registries.Published.SubjectOf(q.New.File)
	isOnBase := owner == subject && change.Exists(c.Change.Base.Files, q.New.File) // a restored file inherits nothing
	gainedMessage := slices.ContainsFunc(c.past, func(m protomoves.Move) bool { return m.Subject == subject && m.Gained }) ||
		c.moved != nil && len(c.moved.into[subject]) > 0
	return isOnBase && !gainedMessage && len(q.Consumers) == 0 && !c.checksUnchanged(subject) && !c.Policy.IsEditedBy(c.Change)
}

// compareEdit compares with the base branch, and then only with the states that the difference
// concerns. It leaves out the old findings elsewhere. In any doubt it records nothing, and returns false.
func (c *comparer) compareEdit(ctx context.Context, q decide.Question, j *subjectResult) (done bool, _ error) {
	states := slices.DeleteFunc(slices.Clone(q.Old), func(s *evctl.Schema) bool { return s.Retired })
	narrow := q
	narrow.Old = states[len(states)-1:]
	answer, err := Compare(ctx, c.Tools, narrow)
	if err != nil || !answer.Loads() || len(answer.Skipped) > 0 {
		return false, err
	}
	edit := c.edits.Read(states, q.New)
	if edit == nil {
		return false, nil
	}
	own := map[string]bool{}
	var introduced []string
	for _, f := range answer.Findings {
		if f.Direction != "" && !edit.Touches(f) {
			return false, nil
		}
		own[f.ID()] = true
		if f.Old != nil || len(f.Breaks) > 0 {
			introduced = append(introduced, f.ID())
		}
	}
	if narrow.Old = edit.States(); len(narrow.Old) > 1 {
		answer, err = Compare(ctx, c.Tools, narrow)
		if err == nil && len(answer.Skipped) > 0 { // a state that never loaded stands for no other
			answer, err = c.compareWithLoaded(ctx, &q)
		}
		if err != nil {
			return false, err
		}
	}
	isOld := func(f evctl.Finding) bool { return !own[f.ID()] && !edit.Touches(f) }
	answer.Findings = slices.DeleteFunc(answer.Findings, isOld)
	// Inheritance tells a moved break from a new one by the old findings that stay, so it needs them all.
	mayBeInherited := func(f evctl.Finding) bool { return !own[f.ID()] }
	if slices.ContainsFunc(answer.Findings, mayBeInherited) {
		return false, nil
	}
	answer.Strict = slices.DeleteFunc(answer.Strict, isOld)
	j.add(q, answer, true)
	isRevert := slices.ContainsFunc(states, func(s *evctl.Schema) bool { return s.Version > states[len(states)-1].Version })
	if isRevert { // the baseline may know a break of this version
		return true, c.markIntroduced(ctx, q, q.Old, j)
	}
	j.introduced = append(j.introduced, introduced...)
	return true, nil
}
