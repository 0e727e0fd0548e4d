package change

import (
	"context"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/dir"
)

// Compared returns the files whose schemas are compared: Unignored without the hidden submodules.
func (c *Change) Compared() fs.FS { return git.Visible(c.Repo, c.Unignored) }

// SubmoduleFiles returns the files that the updated upstream submodules had before the change.
func (c *Change) SubmoduleFiles() (files []string) {
	for _, folder := range c.Submodules {
		resolve.WalkFiles(c.Ancestor.Files, folder, func(file string) { files = append(files, file) })
	}
	return files
}

// hideSubmodules hides the checked-out submodules whose pins stay, and whose files no commit lists.
// Only then does a break look the same in the history, in a hook and in every clone.
func (c *Change) hideSubmodules(ctx context.Context, layout dir.Layout) {
	start, moved := c.Ancestor, c.Submodules
	if c.Tip != nil { // a check of the branch's state, whatever its last commit did
		start, moved = *c.Tip, nil
	}
	commit, isCommit := start.Files.(git.Files)
	if !isCommit || c.Repo.IsBare() || !commit.Has(".gitmodules") {
		return
	}
	workTree := git.WithoutIgnored(ctx, c.Repo.Root(), confined.Dir(c.Repo.Root()))
	var folders []string
	for folder := range commit.Tracked(".").Submodules {
		if entries, _ := fs.ReadDir(workTree, folder); len(entries) > 0 && !slices.Contains(moved, folder) && !Exists(commit, folder) {
			folders = append(folders, folder)
		}
	}
	git.HideSubmodules(c.Repo, folders)
	if len(folders) > 0 && !resolvesAlike(ctx, workTree, git.Visible(c.Repo, workTree), layout) {
		git.HideSubmodules(c.Repo, nil)
	}
}

// resolvesAlike reports whether hiding files neither causes nor conceals an error in a
// configured path or a reference.
func resolvesAlike(ctx context.Context, all, visible fs.FS, layout dir.Layout) bool {
	reduced, err := dir.Open(visible, layout)
	if err != nil || len(reduced.Subjects()) == 0 {
		return false
	}
	layout.External = slices.Concat(layout.External, reduced.UnlistedOrigins(ctx))
	if reduced, err = dir.Open(visible, layout); err != nil {
		return false
	}
	whole, err := dir.Open(all, layout)
	if err != nil {
		return false
	}
	subjects := reduced.Subjects()
	if countErrors(ctx, whole, subjects) != countErrors(ctx, reduced, subjects) {
		return false
	}
	return !slices.ContainsFunc(subjects, func(subject string) bool { return !compilesAlike(ctx, whole, reduced, subject) })
}

// errorCounts are the numbers of paths that match no file, of unread parts of documents, and of errors in subjects.
type errorCounts struct{ unmatched, unread, findings int }

func countErrors(ctx context.Context, registry *dir.Registry, subjects []string) errorCounts {
	findings, _ := registry.Findings(ctx, subjects...) // only a history can fail
	findings = slices.DeleteFunc(findings, func(f evctl.Finding) bool { return f.Severity != evctl.Error })
	return errorCounts{len(registry.Unmatched()), len(registry.Unchecked(nil, nil)), len(findings)}
}

// compilesAlike reports whether a subject compiles in both registries or in neither. Only the
// compiler finds an unknown Protobuf type.
func compilesAlike(ctx context.Context, whole, reduced *dir.Registry, subject string) bool {
	newest := evctl.SchemaRef{Subject: subject}
	without, err := reduced.Get(ctx, newest)
	if err != nil || without.Format != evctl.Protobuf || len(without.Opaque) == 0 {
		return true
	}
	with, err := whole.Get(ctx, newest)
	if err != nil {
		return false
	}
	_, errWith := protobuf.Compile(ctx, with)
	_, errWithout := protobuf.Compile(ctx, without)
	return (errWith == nil) == (errWithout == nil)
}
