package inventory

import (
	"io/fs"

	"github.com/evctl/evctl/ci/codeowners"
	"github.com/evctl/evctl/ci/dashboard"
)

// addCodeOwners tells who can merge a change to the exceptions file, if the repository has that file.
func (s *source) addCodeOwners(entry *dashboard.Repository) {
	if s.config == nil {
		return
	}
	file := s.config.Exceptions.File
	if _, err := fs.Stat(s.files, file); err != nil {
		return
	}
	owners, err := codeowners.Load(s.files)
	if err != nil {
		entry.Notes = append(entry.Notes, err.Error())
	}
	entry.ExceptionsFile, entry.CodeOwners = file, owners.Of(file)
}
