package inventory

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/codeowners"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/gitlab"
	"github.com/evctl/evctl/internal/app/accepted"
)

// addCodeOwners tells who can merge an approval, change the approvers or disarm the check, if the repository uses approvals.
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
	for _, job := range s.jobFiles() {
		entry.CodeOwners[job] = owners.Of(job)
	}
}

// jobFiles returns the CI files that mention evctl. GitLab's main file can override any job that it includes.
func (s *source) jobFiles() []string {
	workflows, _ := fs.Glob(s.files, ".github/workflows/*.y*ml") // the patterns are valid
	included, _ := fs.Glob(s.files, ".gitlab/*.y*ml")
	files := slices.DeleteFunc(slices.Concat(workflows, included), func(file string) bool {
		text, _ := fs.ReadFile(s.files, file) // an unreadable file counts by its name
		return !strings.Contains(file+string(text), "evctl")
	})
	if _, err := fs.Stat(s.files, gitlab.File); err == nil {
		files = append(files, gitlab.File)
	}
	return files
}

// usesApprovals reports whether the repository has an exceptions file, or a request or decision of either kind.
func (s *source) usesApprovals() bool {
	_, err := fs.Stat(s.files, s.config.Exceptions.File)
	needsApprover := func(b dashboard.AcceptedBreak) bool { return b.State != "accepted" }
	return err == nil || len(s.out.Exceptions) > 0 || slices.ContainsFunc(s.out.Accepted, needsApprover)
}
