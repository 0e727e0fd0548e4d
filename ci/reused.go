package ci

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/registry/dir"
)

// dropReused takes the exception from a second break at one place. An entry of the first
// release names only a fingerprint, so git tells what was approved: the base branch has
// a break with that fingerprint, and the finding also breaks a version that was published
// with the approval or after it. Without the history, as in a shallow clone, the exception stays.
func (r *run) dropReused(ctx context.Context, s *sides, found []evctl.Finding) error {
	suspect := func(f evctl.Finding) bool {
		return f.Waived() && len(f.Breaks) > 1 && r.waivers.file.Find(f.Exception.ID).Match.Fingerprint != "" && r.scope.changed[f.Position.File]
	}
	suspects := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return !suspect(f) })
	if len(suspects) == 0 || r.scope.tip == "" || r.scope.repo.IsShallow() {
		return nil
	}
	old, err := r.baseFindings(ctx, s, r.scope.published, suspects)
	if err != nil {
		return err
	}
	index := newFindingIndex(old)
	var approvals map[string]string
	for i, f := range found {
		if !suspect(f) || len(index.byKey[f.ID()]) == 0 || covers(*index.byKey[f.ID()][0], f) {
			continue
		}
		if approvals == nil {
			if approvals, err = r.approvals(ctx); err != nil {
				return err
			}
		}
		commit, committed := approvals[f.Exception.ID]
		if !committed {
			continue
		}
		parent, _ := r.scope.repo.Resolve(ctx, commit+"^") // empty for the first commit
		before, err := dir.Published(ctx, r.scope.repo, parent, r.publishedLayout())
		if err != nil {
			return err
		}
		versions, err := before.Versions(ctx, f.Subject)
		if err != nil {
			return err
		}
		if last := slices.Max(f.Breaks); len(versions) == 0 || versions[len(versions)-1].Version < last {
			note := fmt.Sprintf("%s does not apply to this finding: it was approved for an earlier break, before version %d was published", f.Exception.ID, last)
			found[i].Related = append(slices.Clip(f.Related), evctl.Related{Position: r.waivers.file.Find(f.Exception.ID).Position, Message: note})
			found[i].Exception = nil
		}
	}
	return nil
}

// approvals returns the commit that approved each exception.
func (r *run) approvals(ctx context.Context) (map[string]string, error) {
	events, err := exceptions.History(ctx, r.scope.repo, r.config.Exceptions.File)
	commits := map[string]string{}
	for _, e := range events {
		if e.Step == exceptions.StepApproved {
			commits[e.ID] = e.Commit
		}
	}
	return commits, err
}
