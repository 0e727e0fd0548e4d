package ci

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// spent reports whether the base branch has had a break since the entry for it was made.
func (r *run) spent(ctx context.Context, s *sides, e *accepted.Entry, f evctl.Finding) (bool, error) {
	since, err := r.baseOf(ctx, e)
	if since == "" || since == r.scope.tip {
		return false, err
	}
	hasContent := func(v *evctl.Schema) bool { return contentdigest.Of(ctx, r.compiler, v).At(placeOf(f)) == f.Digest }
	if familyOf(f) != "compat" || !s.current.InPlace(f.Subject) {
		return r.spentInFiles(ctx, s, since, f, hasContent)
	}
	states, err := s.git.States(ctx, f.Subject)
	for i, state := range states {
		end := states[min(i+1, len(states)-1)].Commit
		if end != "" && end != since && hasContent(state.Schema) && !git.Precedes(ctx, r.scope.repo, end, since) {
			return true, nil
		}
	}
	return false, err
}

// baseOf returns the commit of the base branch at which an entry was made. If the branch lacks
// that commit, the first merge of the entry's file stands for it. It is empty if neither is there.
func (r *run) baseOf(ctx context.Context, e *accepted.Entry) (string, error) {
	if e.Base == r.scope.tip || e.Base != "" && git.Precedes(ctx, r.scope.repo, e.Base, r.scope.tip) {
		return e.Base, nil
	}
	if r.scope.tip == "" {
		return "", nil
	}
	revisions, err := r.scope.repo.FirstParentHistory(ctx, r.scope.tip, e.File, "")
	switch {
	case len(revisions) > 0:
		return revisions[0].Commit, nil
	case err == nil && !r.accepted.isNew[e]:
		err = fmt.Errorf("%s names a commit that the base branch lacks, so keep its file's name", e.ID)
	}
	return "", err
}

// spentInFiles is spent for a break that leaves no state behind once it is undone: a removal, an
// edit or a version file. It takes each commit since the entry's for a change of the base branch.
// If the subject's files have moved, the earlier commits cannot be judged, and count.
func (r *run) spentInFiles(ctx context.Context, s *sides, since string, f evctl.Finding, hasContent func(*evctl.Schema) bool) (bool, error) {
	published, err := s.git.Versions(ctx, f.Subject)
	if err != nil {
		return false, err
	}
	published = slices.Concat(published, s.git.Unnumbered(ctx, f.Subject))
	files, referred := []string{f.Position.File}, []string{}
	for _, v := range published {
		files = append(files, v.File)
		for _, ref := range v.Refs {
			referred = append(referred, cmp.Or(ref.File, v.File))
		}
	}
	commits, err := git.Touching(ctx, r.scope.repo, r.scope.tip, since, append(referred, discover.CommonFolder(files)))
	if err != nil {
		return false, err
	}
	for _, commit := range append(commits, since) {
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
		if commit == since && len(versions) == 0 && len(published) > 0 { // the subject was elsewhere, or came later
			revisions, err := r.scope.repo.FirstParentHistory(ctx, r.scope.tip, published[0].File, since)
			return len(revisions) > 0 && revisions[0].Path != published[0].File, err
		}
		returned := len(versions) > 0 && len(published) == 0
		if returned || slices.ContainsFunc(edits, isEdit) || slices.ContainsFunc(slices.Concat(versions, then.Unnumbered(ctx, f.Subject)), isUndone) {
			return true, nil
		}
	}
	return false, nil
}
