package renames

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/git"
)

var errShallow = errors.New("the shallow clone may lack the commit that renamed the code (try: git fetch --unshallow)")

// followHistory goes back through the commits that edit the trails' folders or a go.mod.
func (t *Tracer) followHistory(ctx context.Context, open []*trail) error {
	history, err := git.HistoryOf(ctx, t.Change.Repo, t.Change.Ancestor.Commit, "")
	if err == nil && t.steps == nil {
		t.steps = map[string]*Step{}
		t.start, err = t.findStart(ctx, history)
	}
	if err != nil {
		return err
	}
	positions, err := history.Positions(ctx)
	if err != nil {
		return err
	}
	var folders []string
	var edits []git.Edit // of the folders, newest first
	for len(open) > 0 {
		if needed := foldersOfAll(open); !slices.Equal(needed, folders) {
			folders = needed
			if edits, err = history.Edits(ctx, folders, []string{"go.mod"}); err != nil {
				return err
			}
		}
		if len(edits) == 0 {
			break
		}
		commit := edits[0].Step
		if commit.Parent == "" || positions[commit.Commit] <= positions[t.start] {
			break
		}
		step, err := t.stepOf(ctx, history, commit)
		if err != nil {
			return err
		}
		open, history = t.stepBack(open, step), history.Before(commit)
		for len(edits) > 0 && edits[0].Step == commit {
			edits = edits[1:]
		}
	}
	endsTooEarly := t.start == "" && t.Change.Repo.IsShallow()
	if len(open) > 0 && endsTooEarly {
		return errShallow
	}
	return nil
}

func foldersOfAll(open []*trail) (folders []string) {
	for _, f := range open {
		folders = append(folders, f.folders...)
	}
	return change.Union(folders, nil)
}

// reviewDays is how long the first waiver may have waited on a branch while its code was renamed.
const reviewDays = 30

func (t *Tracer) findStart(ctx context.Context, history git.History) (string, error) {
	commits, err := history.Touching(ctx, []string{t.Config.BaselineFile(), t.Config.Exceptions.File}, "")
	if err != nil {
		return "", err
	}
	first := append(commits, t.Change.Ancestor.Commit)[0]
	times, err := git.Times(ctx, t.Change.Repo, []string{first})
	if err != nil {
		return "", err
	}
	return git.AuthoredBy(ctx, t.Change.Repo, first, times[first].AddDate(0, 0, -reviewDays))
}

func (t *Tracer) stepOf(ctx context.Context, history git.History, commit git.Step) (*Step, error) {
	if known := t.steps[commit.Commit]; known != nil {
		return known, nil
	}
	repo := t.Change.Repo
	before, errBefore := git.ReadFiles(repo, commit.Parent)
	after, errAfter := git.ReadFiles(repo, commit.Commit)
	edits, err := history.EditsOf(ctx, commit.Commit)
	var changes []git.Change
	for _, e := range edits {
		if e.New == "" { // only a commit that deletes a file is worth git's search for moves
			changes, err = git.Between(ctx, repo, commit.Parent, commit.Commit)
			break
		}
		changes = append(changes, git.Change{Kind: git.Modified, Path: e.Path})
	}
	if err := cmp.Or(errBefore, errAfter, err); err != nil {
		return nil, err
	}
	t.steps[commit.Commit] = newStep(before, after, changes)
	return t.steps[commit.Commit], nil
}
