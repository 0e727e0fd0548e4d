package ci

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/files/confined"
)

// unstagedEntries returns the files of the accepted breaks that only the work tree has, and
// that are about the subject of an open finding. git commit -a leaves such a new file out.
func unstagedEntries(result *check.Result) (files []string) {
	in := result.Input
	if !in.Change.Staged || len(result.Findings) == 0 {
		return nil
	}
	written, err := accepted.Read(confined.Dir(in.Change.Repo.Root()), accepted.Folder(in.Policy.Config))
	if err != nil {
		return nil // the verdict does not depend on the work tree
	}
	for _, entry := range written.Without(&in.Policy.Accepted.Set) {
		couldCover := func(f evctl.Finding) bool {
			return !f.Waived() && accepted.CanCover(f.Rule) && slices.Contains(entry.Subjects(), f.Subject)
		}
		if slices.ContainsFunc(result.Findings, couldCover) {
			files = append(files, entry.File)
		}
	}
	return files
}
