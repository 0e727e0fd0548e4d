package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/registry/dir"
)

// spent reports whether the base branch has had a break since it got the entry for it.
// A removal, an edit or a deleted version file leaves no state behind, so there any change of the file counts.
func (r *run) spent(ctx context.Context, s *sides, approval *accepted.Entry, f evctl.Finding) (bool, error) {
	var states []dir.State
	byState := familyOf(f) == "compat" && (s.current.InPlace(f.Subject) || exists(r.scope.published, f.Position.File))
	if byState {
		history, err := s.git.States(ctx, f.Subject)
		states = slices.DeleteFunc(history, func(state dir.State) bool {
			return state.Commit == "" || contentdigest.Of(ctx, r.compiler, state.Schema).At(placeOf(f)) != f.Digest
		})
		if len(states) == 0 {
			return false, err
		}
	}
	approved, err := r.mergeOf(ctx, approval)
	if err != nil {
		return false, err
	}
	if byState {
		return slices.ContainsFunc(states, func(state dir.State) bool { return !git.Precedes(ctx, r.scope.repo, state.Commit, approved) }), nil
	}
	commits, err := git.Touching(ctx, r.scope.repo, r.scope.tip, approved, []string{f.Position.File})
	return len(commits) > 0, err
}

// mergeOf returns the last commit that gave the base branch a further entry with the same
// decision. Moving or rewriting a file gives none.
func (r *run) mergeOf(ctx context.Context, e *accepted.Entry) (string, error) {
	if commit, known := r.accepted.merges[e]; known {
		return commit, nil
	}
	holders := func(commit string) ([]string, error) {
		if commit == "" {
			return nil, nil
		}
		files, err := git.ReadFiles(r.scope.repo, commit)
		if err != nil {
			return nil, err
		}
		return e.Holders(files)
	}
	step := git.Step{Parent: r.scope.tip}
	files, err := holders(step.Parent)
	for count := len(files); err == nil && len(files) >= max(count, 1); {
		count = len(files)
		if step, err = git.LastStep(ctx, r.scope.repo, step.Parent, files); err == nil {
			files, err = holders(step.Parent)
		}
	}
	if err == nil {
		r.accepted.merges[e] = step.Commit
	}
	return step.Commit, err
}
