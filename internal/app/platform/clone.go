package platform

import (
	"context"
	"errors"
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text/projectname"
)

// A Project is the part of a repository that one configuration checks.
type Project struct {
	Name   string
	Folder string // relative to the root
	Owner  string // as in the list; may be empty
	// Adopted says that the repository has a configuration, in this project or another.
	Adopted bool

	all []string // the folders of the repository's projects
}

// Projects returns a project for each configuration in a member's clone. A root without one is a
// project too if there is no other, or if a contract would otherwise go unchecked.
func (m Member) Projects(clone string) (projects []Project) {
	folders := foldersWith(clone, discover.ConfigNames()...)
	adopted := len(folders) > 0
	if !adopted || !slices.Contains(folders, ".") && hasStrayContract(clone, folders) {
		folders = slices.Insert(folders, 0, ".")
	}
	if len(folders) == 1 {
		return []Project{{Name: m.Name, Folder: folders[0], Adopted: adopted, Owner: m.Owner}}
	}
	for _, folder := range folders {
		projects = append(projects, Project{Name: projectname.Of(m.Name, folder), Folder: folder, Owner: m.Owner, Adopted: adopted, all: folders})
	}
	return projects
}

// hasStrayContract reports whether a contract is outside the folders, and no configuration in them lists it.
// The checks of the projects report the files that cannot be read.
func hasStrayContract(clone string, folders []string) bool {
	files := confined.Dir(clone)
	stray, _ := services.Files(config.Default(), files)
	for _, folder := range folders {
		if cfg, err := config.Load(filepath.Join(clone, folder), ""); err == nil {
			listed, _ := services.Files(cfg, files)
			stray = slices.DeleteFunc(stray, func(file string) bool { return slices.Contains(listed, file) })
		}
	}
	return len(stray) > 0
}

// Holds reports whether the project is the nearest one above a file of the repository. The first
// project holds the files that have none above them, and a repository's only project holds all.
func (p Project) Holds(file string) bool {
	if len(p.all) == 0 {
		return true
	}
	for folder := file; folder != path.Dir(folder); {
		if folder = path.Dir(folder); slices.Contains(p.all, folder) {
			return folder == p.Folder
		}
	}
	return p.Folder == p.all[0]
}

// DownloadModules downloads the dependencies of the Go modules in a clone. It fails only if a module
// needs the go command and there is none. The check reports a missing dependency as lint/incomplete.
func DownloadModules(ctx context.Context, clone string) error {
	for _, folder := range foldersWith(clone, "go.mod") {
		if confined.Check(clone, filepath.Join(clone, folder, "go.mod")) != nil {
			continue // the check names the link
		}
		err := exec.CommandContext(ctx, "go", "-C", filepath.Join(clone, folder), "mod", "download").Run()
		if errors.Is(err, exec.ErrNotFound) {
			return errors.New("cannot analyse its Go code: no go command in PATH; install Go, or use an image that has it")
		}
	}
	return nil
}

// RemovedConfig returns the last change to a configuration. In a repository that has none, that is its removal.
func RemovedConfig(ctx context.Context, repo *git.Repo) (removal git.Edit, found bool, err error) {
	history, err := git.HistoryOf(ctx, repo, "HEAD", "")
	if err != nil {
		return removal, false, err
	}
	edits, err := history.Edits(ctx, nil, discover.ConfigNames())
	for _, edit := range edits {
		if !slices.ContainsFunc(strings.Split(edit.Path, "/"), isSkipped) {
			return edit, true, nil
		}
	}
	return removal, false, err
}

// isSkipped reports whether a folder holds the code of others, test data, or CI jobs, of which one is named evctl.yml.
func isSkipped(folder string) bool {
	return slices.Contains([]string{".git", ".github", ".gitlab", "vendor", "third_party", "testdata", "node_modules"}, folder)
}

// foldersWith returns the sorted folders of a clone that have a file with one of the names.
func foldersWith(clone string, names ...string) (folders []string) {
	_ = fs.WalkDir(confined.Dir(clone), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() && isSkipped(entry.Name()) {
			return fs.SkipDir
		}
		if slices.Contains(names, entry.Name()) {
			folders = append(folders, path.Dir(file))
		}
		return nil
	})
	slices.Sort(folders)
	return slices.Compact(folders)
}
