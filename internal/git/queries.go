package git

import (
	"context"
	"time"
)

// FirstParentHistory is [History.Revisions] on the history of ref.
func (r *Repo) FirstParentHistory(ctx context.Context, ref, path, since string) ([]Revision, error) {
	history, err := HistoryOf(ctx, r, ref, since)
	if err != nil {
		return nil, err
	}
	return history.Revisions(ctx, path)
}

// ReadHistories is [History.Preload] on the history of ref.
func (r *Repo) ReadHistories(ctx context.Context, ref string, paths []string, since string) error {
	history, err := HistoryOf(ctx, r, ref, since)
	if err != nil {
		return err
	}
	return history.Preload(ctx, paths)
}

// Touching is [History.Touching] on the history of ref.
func Touching(ctx context.Context, r *Repo, ref, since string, places []string) ([]string, error) {
	history, err := HistoryOf(ctx, r, ref, since)
	if err != nil {
		return nil, err
	}
	return history.Touching(ctx, places, "")
}

// LastChanges returns when each file in or at the paths was last changed on the
// first-parent history of HEAD: the time of the commit, where changes are merged
// the merge. Files that are gone are among them. In a shallow clone, whose
// oldest commit seems to add everything, files that did not change since are
// left out.
func (r *Repo) LastChanges(ctx context.Context, paths ...string) (map[string]time.Time, error) {
	history, err := HistoryOf(ctx, r, "HEAD", "")
	if err != nil {
		return nil, err
	}
	if len(paths) == 0 {
		paths = []string{"."}
	}
	edits, err := history.edits(ctx, paths, nil)
	if err != nil {
		return nil, failure("read when files last changed", err)
	}
	isCut := r.cutAt(history.log.at(1).Commit)
	last := map[string]time.Time{}
	for _, edit := range edits {
		if isCut && edit.position == 1 {
			break
		}
		if _, hasNewer := last[edit.Path]; !hasNewer {
			last[edit.Path] = history.log.at(edit.position).time
		}
	}
	return last, nil
}
