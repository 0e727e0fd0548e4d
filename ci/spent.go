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

// spent reports whether the base branch has had a break since it got the approval for it.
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
	revisions, err := r.scope.repo.FirstParentHistory(ctx, r.scope.tip, approval.File, "")
	if len(revisions) == 0 { // the change renames the entry
		return true, err
	}
	approved := revisions[0].Commit
	if byState {
		return slices.ContainsFunc(states, func(state dir.State) bool { return !git.Precedes(ctx, r.scope.repo, state.Commit, approved) }), nil
	}
	commits, err := git.Touching(ctx, r.scope.repo, r.scope.tip, approved, []string{f.Position.File})
	return len(commits) > 0, err
}
