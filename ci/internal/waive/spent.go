package waive

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// spent reports whether the base branch has had a break since the entry for it was made.
func (w *Waiver) spent(ctx context.Context, e *accepted.Entry, f evctl.Finding) (bool, error) {
	since, err := w.baseOf(ctx, e)
	if since == "" || since == w.Change.Base.Commit {
		return false, err
	}
	hasContent := func(v *evctl.Schema) bool {
		return contentdigest.Of(ctx, w.Compiler, v).At(schemas.PlaceOf(f)) == f.Digest
	}
	if finding.Family(f) != "compat" || !w.Registries.Head.InPlace(f.Subject) {
		return w.spentInFiles(ctx, since, f, hasContent)
	}
	states, err := w.Registries.Published.States(ctx, f.Subject)
	for i, state := range states {
		end := states[min(i+1, len(states)-1)].Commit
		endsElsewhere := end != "" && end != since
		if endsElsewhere && hasContent(state.Schema) && !git.Precedes(ctx, w.Change.Repo, end, since) {
			return true, nil
		}
	}
	return false, err
}

// baseOf returns the commit of the base branch at which an entry was made. If the branch lacks
// that commit, the first merge of the entry's file stands for it. It is empty if neither is there.
func (w *Waiver) baseOf(ctx context.Context, e *accepted.Entry) (string, error) {
	isAncestor := e.Base != "" && git.Precedes(ctx, w.Change.Repo, e.Base, w.Change.Base.Commit)
	if isAncestor || e.Base == w.Change.Base.Commit {
		return e.Base, nil
	}
	if !w.Change.HasBase() {
		return "", nil
	}
	revisions, err := w.Change.Repo.FirstParentHistory(ctx, w.Change.Base.Commit, e.File, "")
	switch {
	case len(revisions) > 0:
		return revisions[0].Commit, nil
	case err == nil && !w.Policy.Accepted.IsNew[e]:
		err = fmt.Errorf("%s names a commit that the base branch lacks, so keep its file's name", e.ID)
	}
	return "", err
}

// spentInFiles is spent for a break that leaves no state behind once it is undone: a removal, an
// edit or a version file. It takes each commit since the entry's for a change of the base branch.
// If the subject's files have moved, the earlier commits cannot be judged, and count.
func (w *Waiver) spentInFiles(ctx context.Context, since string, f evctl.Finding, hasContent func(*evctl.Schema) bool) (bool, error) {
	published, err := w.Registries.Published.Versions(ctx, f.Subject)
	if err != nil {
		return false, err
	}
	published = slices.Concat(published, w.Registries.Published.Unnumbered(ctx, f.Subject))
	files, referred := []string{f.Position.File}, []string{}
	for _, v := range published {
		files = append(files, v.File)
		for _, ref := range v.Refs {
			referred = append(referred, cmp.Or(ref.File, v.File))
		}
	}
	commits, err := git.Touching(ctx, w.Change.Repo, w.Change.Base.Commit, since, append(referred, discover.CommonFolder(files)))
	if err != nil {
		return false, err
	}
	for _, commit := range append(commits, since) {
		tree, err := git.ReadFiles(w.Change.Repo, commit)
		if err != nil {
			return false, err
		}
		then, err := dir.Open(tree, w.Policy.PublishedLayout())
		if err != nil {
			return false, err
		}
		w.Registries.Pair().AddEarlier(then, nil)
		versions, err := then.Versions(ctx, f.Subject)
		if err != nil {
			return false, err
		}
		edits, err := dir.Compare(ctx, w.Registries.Ancestor, w.Registries.Published, then, w.Policy.Defaults, f.Subject)
		if err != nil {
			return false, err
		}
		isEdit := func(edit evctl.Finding) bool { return edit.ID() == f.ID() && slices.Equal(edit.Values, f.Values) }
		isUndone := func(v *evctl.Schema) bool {
			isPublished := slices.ContainsFunc(published, dir.State{Schema: v}.Same)
			return finding.Family(f) == "compat" && !isPublished && hasContent(v)
		}
		wasElsewhere := commit == since && len(versions) == 0 && len(published) > 0 // or came later
		if wasElsewhere {
			revisions, err := w.Change.Repo.FirstParentHistory(ctx, w.Change.Base.Commit, published[0].File, since)
			return len(revisions) > 0 && revisions[0].Path != published[0].File, err
		}
		wasRemoved := len(versions) > 0 && len(published) == 0
		hadEdit := slices.ContainsFunc(edits, isEdit)
		versions = slices.Concat(versions, then.Unnumbered(ctx, f.Subject))
		if wasRemoved || hadEdit || slices.ContainsFunc(versions, isUndone) {
			return true, nil
		}
	}
	return false, nil
}
