package inventory

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/git"
	textfmt "github.com/evctl/evctl/internal/text"
)

// maxBranchFile bounds a file of a branch, which nobody has reviewed.
const maxBranchFile = 4 << 20

// A branchFile is one version of the exceptions file, and the branches that have it.
type branchFile struct {
	blob     string
	branches []string
}

// requests adds the requests that wait on a fleet's unmerged branches. It follows exceptions and history.
func (s *source) requests(ctx context.Context) error {
	if s.fleet == nil {
		return nil
	}
	files, err := s.branchFiles(ctx)
	if err != nil {
		return fmt.Errorf("read the requests on branches: %w", err)
	}
	calendar, _ := s.calendar() // history reports the error
	const merged = -1
	places := map[requestKey]int{} // in s.out.Exceptions
	for _, e := range s.filed {
		byID, byReason := keysOf(e)
		places[byID], places[byReason] = merged, merged
	}
	for _, file := range files {
		for _, row := range s.requestsIn(file).List(s.Now, calendar) {
			byID, byReason := keysOf(row.Exception)
			at, known := places[byID]
			if !known {
				at, known = places[byReason]
			}
			if !known {
				at = len(s.out.Exceptions)
				places[byID], places[byReason] = at, at
				request := s.exception(row)
				request.Findings, request.Unwaived = 0, 0 // those of the id belong to the default branch
				s.out.Exceptions = append(s.out.Exceptions, request)
			}
			if at != merged {
				s.out.Exceptions[at].Branches = append(s.out.Exceptions[at].Branches, file.branches...)
			}
		}
	}
	for i, e := range s.out.Exceptions {
		s.out.Exceptions[i].Branches = distinct(e.Branches)
	}
	return nil
}

// branchFiles returns the distinct versions of the exceptions file that the default branch never had.
func (s *source) branchFiles(ctx context.Context) ([]*branchFile, error) {
	name := s.config.Exceptions.File
	branches, err := s.unmerged()
	if err != nil || len(branches) == 0 {
		return nil, err
	}
	revisions, err := s.repo.FirstParentHistory(ctx, "HEAD", name, "")
	if err != nil {
		return nil, err
	}
	skipped := map[string]bool{"": true}
	for _, revision := range revisions {
		skipped[revision.Blob] = true
	}
	var files []*branchFile
	byBlob := map[string]*branchFile{}
	for _, branch := range branches {
		blob, err := git.BlobAt(s.repo, branch.Commit, name)
		if err != nil {
			s.notes = append(s.notes, fmt.Sprintf("branch %s: %v", branch.Name, err))
		}
		if skipped[blob] {
			continue
		}
		if byBlob[blob] == nil {
			byBlob[blob] = &branchFile{blob: blob}
			files = append(files, byBlob[blob])
		}
		byBlob[blob].branches = append(byBlob[blob].branches, branch.Name)
	}
	return files, nil
}

// requestsIn returns the entries that a branch has neither denied nor closed, all as pending: an
// approval counts once it is merged. What cannot be read becomes a note.
func (s *source) requestsIn(from *branchFile) *exceptions.File {
	requests := &exceptions.File{}
	file, err := s.parseBlob(from.blob)
	if err != nil {
		s.notes = append(s.notes, fmt.Sprintf("the requests on branch %s are not shown: %v", from.branches[0], err))
		return requests
	}
	if n := len(file.Faults()); n > 0 {
		s.notes = append(s.notes, fmt.Sprintf("%s on branch %s has %s; invalid entries are not shown", file.Name, from.branches[0], textfmt.Count(n, "error", "errors")))
	}
	for _, e := range file.Exceptions {
		if e.Decision != exceptions.Denied && e.ClosedAt.IsZero() {
			e.Decision, e.Approver, e.DecidedAt, e.ExpiresAt = exceptions.Pending, "", time.Time{}, time.Time{}
			requests.Exceptions = append(requests.Exceptions, e)
		}
	}
	return requests
}

func (s *source) parseBlob(blob string) (*exceptions.File, error) {
	name := s.config.Exceptions.File
	text, err := s.branchText(name, blob)
	if err != nil {
		return nil, err
	}
	return exceptions.Parse(name, text, resolveRule)
}

func (s *source) branchText(name, blob string) ([]byte, error) {
	text, err := s.repo.Blob(blob)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if len(text) > maxBranchFile {
		return nil, fmt.Errorf("read %s: %d bytes are over the limit of %d", name, len(text), maxBranchFile)
	}
	return text, nil
}

// A requestKey identifies a request across branches. An id alone cannot: two branches may have taken the same.
type requestKey struct{ filed, rules, covers, renews, id, reason string }

// keysOf returns two keys, so that a request stays the same if its reason is edited, or its id.
func keysOf(e exceptions.Exception) (byID, byReason requestKey) {
	rules := slices.Clone(e.Rules)
	for i, rule := range rules {
		rules[i], _ = resolveRule(rule)
	}
	byID = requestKey{rules: strings.Join(distinct(rules), " "), covers: words(e.Match), renews: e.Renews}
	byReason = byID
	byID.id = e.ID
	byReason.reason, byReason.filed = e.Reason, e.FiledAt.Format(time.DateOnly)
	return byID, byReason
}
