package inventory

import (
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/codeowners"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/internal/app/accepted"
)

// addCodeOwners tells who can merge an approval or change the approvers, if the repository uses approvals.
func (s *source) addCodeOwners(entry *dashboard.Repository) {
	if s.config == nil || !s.usesApprovals() {
		return
	}
	owners, err := codeowners.Load(s.files)
	if err != nil {
		entry.Notes = append(entry.Notes, err.Error())
	}
	file, folder := s.config.Exceptions.File, accepted.Folder(s.config)
	nextEntry := path.Join(folder, "AB-next.yaml")
	entry.CodeOwners = map[string][]string{file: owners.Of(file), folder + "/": owners.Of(nextEntry)}
	if s.config.File != "" {
		entry.CodeOwners[s.config.File] = owners.Of(s.config.File)
	}
}

// usesApprovals reports whether the repository has an exceptions file, or a request or decision of either kind.
func (s *source) usesApprovals() bool {
	_, err := fs.Stat(s.files, s.config.Exceptions.File)
	needsApprover := func(b dashboard.AcceptedBreak) bool { return b.State != "accepted" }
	return err == nil || len(s.out.Exceptions) > 0 || slices.ContainsFunc(s.out.Accepted, needsApprover)
}
