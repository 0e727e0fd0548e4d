package ci

import (
	"context"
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
	if q.Old = decide.Schemas(s.git.UnnumberedStates(ctx, j.subject)); len(q.Old) == 0 {
		return nil
	}
	for _, q.New = range added {
		answer, err := r.ask(ctx, q)
		if err != nil {
			return err
		}
		j.versions += len(q.Old) - len(answer.Skipped)
		for _, f := range answer.Findings {
			if f.Old == nil && len(f.Breaks) == 0 {
				continue
			}
			if j.introduced = append(j.introduced, f.ID()); !slices.ContainsFunc(j.findings, func(o evctl.Finding) bool { return o.ID() == f.ID() }) {
				j.findings = append(j.findings, f)
			}
		}
	}
	return nil
}

// addUnnumbered records an answer about a content that no registry is to get.
func (j *judged) addUnnumbered(q decide.Question, answer decide.Answer, fresh bool) {
	passed := j.passed
	j.add(q, answer, fresh)
	j.passed = passed
}
