package waive

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/registry/dir"
)

// dropReused takes the exception from a second break at one place. An entry of the first
// release names only a fingerprint, so git tells what was approved: the base branch has
// a break with that fingerprint, and the finding also breaks a version that was published
// with the approval or after it. Without the history, as in a shallow clone, the exception stays.
func (w *Waiver) dropReused(ctx context.Context) error {
	found := w.out.Findings
	suspect := func(f evctl.Finding) bool {
		if !f.Waived() || len(f.Breaks) < 2 {
			return false
		}
		m := w.Policy.Exceptions.Find(f.Exception.ID).Match
		byFingerprint := m.Fingerprint != "" && m.Identity == ""
		return byFingerprint && w.Change.Paths[f.Position.File]
	}
	suspects := finding.Filter(found, suspect)
	if len(suspects) == 0 || !w.Change.HasBase() || w.Change.Repo.IsShallow() {
		return nil
	}
	old, err := w.out.BaseFindings(ctx, suspects)
	if err != nil {
		return err
	}
	index := match.NewIndex(old)
	var approvals map[string]string
	for i, f := range found {
		was := index.First(f.ID())
		if !suspect(f) || was == nil || match.BreaksNoMore(*was, f) {
			continue
		}
		if approvals == nil {
			if approvals, err = w.approvals(ctx); err != nil {
				return err
			}
		}
		commit, committed := approvals[f.Exception.ID]
		if !committed {
			continue
		}
		parent, _ := w.Change.Repo.Resolve(ctx, commit+"^") // empty for the first commit
		before, err := dir.Published(ctx, w.Change.Repo, parent, w.Policy.PublishedLayout())
		if err != nil {
			return err
		}
		versions, err := before.Versions(ctx, f.Subject)
		if err != nil {
			return err
		}
		if last := slices.Max(f.Breaks); len(versions) == 0 || versions[len(versions)-1].Version < last {
			note := fmt.Sprintf("%s does not apply to this finding: it was approved for an earlier break, before version %d was published", f.Exception.ID, last)
			found[i].Related = append(slices.Clip(f.Related), evctl.Related{Position: w.Policy.Exceptions.Find(f.Exception.ID).Position, Message: note})
			found[i].Exception = nil
		}
	}
	return nil
}

// approvals returns the commit that approved each exception.
func (w *Waiver) approvals(ctx context.Context) (map[string]string, error) {
	events, err := exceptions.History(ctx, w.Change.Repo, w.Policy.Config.Exceptions.File)
	commits := map[string]string{}
	for _, e := range events {
		if e.Step == exceptions.StepApproved {
			commits[e.ID] = e.Commit
		}
	}
	return commits, err
}
