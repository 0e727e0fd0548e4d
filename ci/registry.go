package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/dir"
)

// registry asks what a change must not do to published versions, and what is
// wrong with the files of the subjects it touches.
func (r *run) registry(ctx context.Context, s *sides, verdicts []judged) ([]evctl.Finding, error) {
	if !r.selected.family("registry") {
		return nil, nil
	}
	found, err := r.edits(ctx, s)
	if err != nil {
		return nil, err
	}
	merged, err := r.unreleased(ctx, s, found)
	if err != nil {
		return nil, err
	}
	names := s.subjects
	if s.all {
		names = s.chosen // nil is everything, also folders that hold no version
	}
	about, err := s.current.Findings(ctx, names...)
	if err != nil {
		return nil, err
	}
	retired, err := r.retirements(ctx, s)
	if err != nil {
		return nil, err
	}
	r.ledger.saw("registry", "subjects", len(s.looksAt()))
	found = append(append(found, about...), retired...)
	if err := r.digestEdits(ctx, found, s.git, s.current); err != nil {
		return nil, err
	}
	if found = append(found, merged...); s.remote == nil {
		return found, nil
	}
	said, err := r.askRemote(ctx, s, verdicts)
	if err != nil {
		return nil, err
	}
	unknown, err := r.unregistered(ctx, s, verdicts)
	return slices.Concat(found, said, unknown), err
}

// edits returns what a change does to published versions and must not.
func (r *run) edits(ctx context.Context, s *sides) ([]evctl.Finding, error) {
	found, err := dir.Compare(ctx, s.base, s.git, s.current, r.defaults, s.subjects...)
	if err != nil {
		return nil, err
	}
	return r.withoutRepairs(ctx, s, s.moved.withoutRemovals(found))
}

// mode is what a subject is judged by.
func (r *run) mode(s *sides, subject string) evctl.Mode {
	if mode := s.current.Settings(subject).Mode; mode != nil {
		return *mode
	}
	return r.config.Mode(subject)
}

// defaults returns the mode and policy of a subject whose settings name none.
func (r *run) defaults(subject string) (evctl.Mode, evctl.Policy) {
	return r.config.Mode(subject), r.config.Semantics.Policy
}
