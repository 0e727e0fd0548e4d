package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// spent reports whether the base branch has had a break since it got the entry for it.
func (r *run) spent(ctx context.Context, s *sides, e *accepted.Entry, f evctl.Finding) (bool, error) {
	hasContent := func(v *evctl.Schema) bool { return contentdigest.Of(ctx, r.compiler, v).At(placeOf(f)) == f.Digest }
	if familyOf(f) != "compat" || !s.current.InPlace(f.Subject) {
		return r.spentInFiles(ctx, s, e, f, hasContent)
	}
	states, err := s.git.States(ctx, f.Subject)
	states = slices.DeleteFunc(states, func(state dir.State) bool { return state.Commit == "" || !hasContent(state.Schema) })
	if len(states) == 0 {
		return false, err
	}
	merged, err := r.mergeOf(ctx, e)
	return slices.ContainsFunc(states, func(state dir.State) bool { return !git.Precedes(ctx, r.scope.repo, state.Commit, merged) }), err
}

// spentInFiles is spent for a break that leaves no state behind once it is undone: a removal, an
// edit or a version file. It takes each commit since the entry's merge for a change of the base
// branch. A commit at which the subject was elsewhere cannot be judged, and counts.
func (r *run) spentInFiles(ctx context.Context, s *sides, e *accepted.Entry, f evctl.Finding, hasContent func(*evctl.Schema) bool) (bool, error) {
	merged, err := r.mergeOf(ctx, e)
	if err != nil {
		return false, err
	}
	published, err := s.git.Versions(ctx, f.Subject)
	if err != nil {
		return false, err
	}
	published = slices.Concat(published, s.git.Unnumbered(ctx, f.Subject))
	files := []string{f.Position.File}
	for _, v := range published {
		files = append(files, v.File)
	}
	commits, err := git.Touching(ctx, r.scope.repo, r.scope.tip, merged, []string{discover.CommonFolder(files)})
	if err != nil {
		return false, err
	}
	for _, commit := range append(commits, merged) {
		tree, err := git.ReadFiles(r.scope.repo, commit)
		if err != nil {
			return false, err
		}
		then, err := dir.Open(tree, r.publishedLayout())
		if err != nil {
			return false, err
		}
		versions, err := then.Versions(ctx, f.Subject)
		if err != nil {
			return false, err
		}
		edits, err := dir.Compare(ctx, s.base, s.git, then, r.defaults, f.Subject)
		if err != nil {
			return false, err
		}
		isEdit := func(edit evctl.Finding) bool { return edit.ID() == f.ID() && slices.Equal(edit.Values, f.Values) }
		isUndone := func(v *evctl.Schema) bool {
			return familyOf(f) == "compat" && !slices.ContainsFunc(published, dir.State{Schema: v}.Same) && hasContent(v)
		}
		if len(versions) == 0 || slices.ContainsFunc(edits, isEdit) || slices.ContainsFunc(slices.Concat(versions, then.Unnumbered(ctx, f.Subject)), isUndone) {
			return true, nil
		}
	}
	return false, nil
}

// mergeOf returns the first commit at which the base branch had the entry's decision as often
// as now. Moving, rewriting, copying or restoring a file makes no new decision.
func (r *run) mergeOf(ctx context.Context, e *accepted.Entry) (merged string, _ error) {
	if commit, known := r.accepted.merges[e]; known {
		return commit, nil
	}
	count := 0
	for _, other := range r.accepted.Entries {
		if !r.accepted.isNew[other] && other.DecidesAs(e) {
			count++
		}
	}
	var files []string
	for step := (git.Step{Parent: r.scope.tip}); step.Parent != ""; {
		tree, err := git.ReadFiles(r.scope.repo, step.Parent)
		if err != nil {
			return "", err
		}
		holders, err := e.Holders(tree)
		if err != nil {
			return "", err
		}
		files = union(files, holders)
		if step, err = git.LastStep(ctx, r.scope.repo, step.Parent, files); err != nil {
			return "", err
		}
		if len(holders) >= count {
			merged = step.Commit
		}
	}
	r.accepted.merges[e] = merged
	return merged, nil
}
