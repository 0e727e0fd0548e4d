package inventory

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/waivers"
	"github.com/evctl/evctl/internal/git"
)

// breakRequests adds the requests of evctl accept that wait on a fleet's unmerged branches. It follows accepted.
func (s *source) breakRequests(ctx context.Context) error {
	if s.fleet == nil {
		return nil
	}
	folder := accepted.Folder(s.config)
	branches, err := s.unmerged()
	if err != nil || len(branches) == 0 {
		return err
	}
	merged, err := git.Adders(ctx, s.repo, folder)
	if err != nil {
		return err
	}
	places := map[string]int{} // in s.out.Accepted, by id
	for i, b := range s.out.Accepted {
		places[b.ID] = i
	}
	onDefaultBranch := len(s.out.Accepted)
	for _, branch := range branches {
		blobs, err := git.BlobsIn(s.repo, branch.Commit, folder)
		if err != nil {
			s.notes = append(s.notes, fmt.Sprintf("branch %s: %v", branch.Name, err))
		}
		for _, file := range slices.Sorted(maps.Keys(blobs)) {
			if _, isMerged := merged[file]; isMerged || !accepted.IsEntryFile(file) {
				continue
			}
			request, err := s.breakRequest(file, blobs[file])
			if err != nil {
				s.notes = append(s.notes, fmt.Sprintf("branch %s: %v", branch.Name, err))
			}
			if request == nil {
				continue
			}
			at, known := places[request.ID]
			if !known {
				at = len(s.out.Accepted)
				places[request.ID] = at
				s.out.Accepted = append(s.out.Accepted, s.acceptedBreak(waivers.Break{Entry: request}))
			}
			if b := &s.out.Accepted[at]; at >= onDefaultBranch {
				b.Branches = distinct(append(b.Branches, branch.Name))
			}
		}
	}
	return nil
}

// breakRequest returns a branch's entry as pending: an approval counts once it is merged.
// It returns nil if the entry is denied, or asks for no decision.
func (s *source) breakRequest(file, blob string) (*accepted.Entry, error) {
	text, err := s.branchText(file, blob)
	if err != nil {
		return nil, err
	}
	e, faults := accepted.Parse(file, text)
	if len(faults) > 0 {
		return nil, fmt.Errorf("%s: %s", faults[0].Position, faults[0].Message)
	}
	if e.Decision == "" || e.Decision == exceptions.Denied {
		return nil, nil
	}
	e.Decision, e.Approver, e.DecidedAt = exceptions.Pending, "", ""
	return e, nil
}
